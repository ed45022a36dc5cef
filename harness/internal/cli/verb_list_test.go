package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/scenario"
	"zeyrho/harness/sim"
)

func TestACellIsListedBelowTheQuestionOfItsWorld(t *testing.T) {
	listed := func(world string) string {
		sel := selection{scenario: "disk-gone", world: world, size: scenario.Thorough}
		chosen, err := sel.chosen()
		require.NoError(t, err)
		var out strings.Builder
		listScenario(&out, chosen[0])
		return out.String()
	}
	row, err := scenario.Find("disk-gone")
	require.NoError(t, err)
	simulated, err := sim.Find("disk-gone")
	require.NoError(t, err)
	require.NotEqual(t, row.Question, simulated.Question, "this test needs a scenario with two questions")

	assert.Contains(t, listed(scenario.Sim), simulated.Question+"\n    05 sim ")
	assert.NotContains(t, listed(scenario.Sim), row.Question)
	assert.Contains(t, listed(scenario.Real), row.Question+"\n    04 real ")
	assert.NotContains(t, listed(scenario.Real), simulated.Question)
	assert.Contains(t, listed(""), row.Question+"\n    04 real ")
	assert.Contains(t, listed(""), simulated.Question+"\n    05 sim ")
}

func TestEveryCellHasAQuestion(t *testing.T) {
	for _, s := range scenario.WithLevels(scenario.All()) {
		for _, c := range s.Cells {
			assert.NotEmpty(t, c.Question, "%s × %s (%s)", s.Name, c.Column, c.World)
		}
	}
}
