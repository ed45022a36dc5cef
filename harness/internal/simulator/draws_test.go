package simulator

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

const defaultSeeds = 40

func TestTheDefaultSeedsHaveEveryDraw(t *testing.T) {
	var all, inACluster []Draw
	for seed := uint64(1); seed <= defaultSeeds; seed++ {
		p := Job{Stage: LastStage, Seed: seed}.drawPlan()
		all = append(all, p.draws...)
		if p.nodes > 1 {
			inACluster = append(inACluster, p.draws...)
		}
	}
	assert.Subset(t, inACluster, []Draw{oddKeys, oddValues, largeValues, fullValue})
	assert.Contains(t, all, muchData) // in a cluster, it takes as long as four seeds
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
