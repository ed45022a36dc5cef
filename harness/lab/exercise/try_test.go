package exercise_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/util/testdir"
	"zeyrho/harness/zoo"
)

func TestAHuntTellsItsStoryAndWithholdsTheRule(t *testing.T) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	e, err := exercise.Find(root, "hunt-1.16")
	require.NoError(t, err)
	e.ID = "hunt-of-a-test" // a reader may have begun the real one in this clone
	withheld := filepath.Join(root, ".build", "withheld", e.ID)
	t.Cleanup(func() { os.Remove(withheld) })
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+plant(t, root, *e.Bug))
	t.Chdir(t.TempDir()) // for the program

	told, err := e.Harm(t.Context(), root)
	require.NoError(t, err)
	assert.Empty(t, told, "the bug is not switched on")

	t.Setenv(zoo.Variable, e.Bug.ID)
	told, err = e.Harm(t.Context(), root)
	require.NoError(t, err)
	assert.Regexp(t, `(?s)should have heard.*make trace-1 STORY=\w+`, told)
	assert.NotRegexp(t, `rule:|read:|sandbox`, told)
	assert.Regexp(t, `(?s)^rule: .*\nread:  docs/`, testdir.Text(t, withheld))
}

func TestAHuntRecommendsTheSandboxOnlyWithAStoryToRepeat(t *testing.T) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	for id, hasStory := range map[string]bool{"hunt-5.27": true, "hunt-5.52": false} {
		t.Run(id, func(t *testing.T) {
			e, err := exercise.Find(root, id)
			require.NoError(t, err)
			e.ID = "hunt-of-a-test"
			t.Cleanup(func() { os.Remove(filepath.Join(root, ".build", "withheld", e.ID)) })
			t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+plant(t, root, *e.Bug))
			t.Setenv(zoo.Variable, e.Bug.ID)
			t.Chdir(t.TempDir())

			told, err := e.Harm(t.Context(), root)
			require.NoError(t, err)
			assert.Equal(t, hasStory, strings.Contains(told, "make sandbox-5"), told)
		})
	}
}
