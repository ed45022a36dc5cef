package wasmsim

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

const defaultSeeds = 40

// drawsUpTo returns the draws of the first seeds whose runs have at least leastNodes nodes.
func drawsUpTo(lastSeed uint64, leastNodes int) (all []Draw) {
	for seed := uint64(1); seed <= lastSeed; seed++ {
		if p := (Job{Stage: LastStage, Seed: seed}).drawPlan(); p.nodes >= leastNodes {
			all = append(all, p.draws...)
		}
	}
	return all
}

func TestOnlyTheSlowestDrawsNeedMoreThanTheDefaultSeeds(t *testing.T) {
	assert.Subset(t, drawsUpTo(defaultSeeds, 3), []Draw{oddKeys, oddValues, largeValues})
	assert.Contains(t, drawsUpTo(defaultSeeds, 1), fullValue)
	assert.Subset(t, drawsUpTo(60, 3), []Draw{fullValue, muchData})
}

func TestLeavingADrawOutChangesNoFault(t *testing.T) {
	for seed := uint64(1); seed <= defaultSeeds; seed++ {
		job := Job{Stage: LastStage, Seed: seed}
		drawn := job.drawPlan()
		job.OmittedDraws = drawn.draws
		plain := job.drawPlan()
		assert.Empty(t, plain.draws)
		assert.Equal(t, drawn.faults, plain.faults)
	}
}
