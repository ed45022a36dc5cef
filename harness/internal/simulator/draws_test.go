package simulator

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheDefaultSeedsHaveEveryDrawInACluster(t *testing.T) {
	const defaultSeeds = 40
	seeds := map[Draw][]uint64{}
	for seed := uint64(1); seed <= defaultSeeds; seed++ {
		if p := (Job{Stage: LastStage, Seed: seed}).drawPlan(); p.nodes > 1 {
			for _, draw := range p.draws {
				seeds[draw] = append(seeds[draw], seed)
			}
		}
	}
	for _, draw := range []Draw{oddKeys, oddValues, largeValues, fullValue, muchData} {
		assert.NotEmpty(t, seeds[draw], draw)
	}
}

func TestLeavingADrawOutChangesNoFault(t *testing.T) {
	for seed := uint64(1); seed <= 40; seed++ {
		job := Job{Stage: LastStage, Seed: seed}
		drawn := job.drawPlan()
		job.OmittedDraws = drawn.draws
		plain := job.drawPlan()
		assert.Empty(t, plain.draws)
		assert.Equal(t, drawn.faults, plain.faults)
	}
}
