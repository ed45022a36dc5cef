package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/rig"
)

func TestACellIsListedBelowTheQuestionOfItsWorld(t *testing.T) {
	listed := func(world string) string {
		sel := selection{scenario: "disk-gone", world: world, size: rig.Thorough}
		chosen, err := sel.chosen()
		require.NoError(t, err)
		var out strings.Builder
		listScenario(&out, chosen[0])
		return out.String()
	}
	row, err := findScenario("disk-gone")
	require.NoError(t, err)
	simulated, err := clustersim.Find("disk-gone")
	require.NoError(t, err)
	require.NotEqual(t, row.Asks, simulated.Question, "this test needs a scenario with two questions")

	assert.Contains(t, listed(matrix.Sim), simulated.Question+"\n    05 sim ")
	assert.NotContains(t, listed(matrix.Sim), row.Asks)
	assert.Contains(t, listed(matrix.Real), row.Asks+"\n    04 real ")
	assert.NotContains(t, listed(matrix.Real), simulated.Question)
	assert.Contains(t, listed(""), row.Asks+"\n    04 real ")
	assert.Contains(t, listed(""), simulated.Question+"\n    05 sim ")
}

func TestEveryCellHasAQuestion(t *testing.T) {
	for _, s := range withJudgeTests(matrix.All()) {
		for _, c := range s.Cells {
			assert.NotEmpty(t, c.Asks, "%s × %s (%s)", s.Name, c.Column, c.World)
		}
	}
}
