package player_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/player/ablation"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/zoo"
)

const root = "../../.."

func TestMain(m *testing.M) { os.Exit(slow.Run(m)) }

func TestEachStoryEndsInHarmWithoutItsRule(t *testing.T) {
	for n := 1; n <= feature.LastStep(); n++ {
		number := fmt.Sprintf("%02d", n)
		t.Run(number, func(t *testing.T) {
			step, err := ablation.Build(t.Context(), root, number, t.TempDir())
			require.NoError(t, err)
			for _, right := range step.Runs {
				t.Run(right.Name, func(t *testing.T) { checkStory(t, step, right) })
			}
		})
	}
}

func checkStory(t *testing.T, step *ablation.Step, right storyrun.Run) {
	require.False(t, right.Failed(), right.Tell())
	require.NotEmpty(t, right.About.Rule)
	require.NotEmpty(t, right.About.Read)
	_, err := zoo.Find(root, right.About.Function)
	require.NoError(t, err)

	all, err := step.Program(right).Play(t.Context(), "")
	require.NoError(t, err)
	first := slices.IndexFunc(all, storyrun.Run.Failed)
	require.NotEqual(t, -1, first, "nobody is hurt without the rule")
	t.Log("\n" + all[first].Tell())
	assert.Equal(t, right.Name, all[first].Name, "make step-N would tell another story, and link another section")
	assert.NotEmpty(t, storyrun.Only(all[first].Events, storyrun.Wrong), "a client must hear the harm")
}
