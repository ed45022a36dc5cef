package player_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/zoo"
)

// plant makes the go command build the bugs in. zoo.Variable then picks one.
func plant(t *testing.T, bugs []zoo.Bug) {
	t.Helper()
	repository, err := filepath.Abs(root)
	require.NoError(t, err)
	overlay, stale, err := zoo.Plant(repository, t.TempDir(), bugs)
	require.NoError(t, err)
	require.Empty(t, stale)
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+overlay)
}

func TestEachStarterEndsItsExercisesStoryInHarm(t *testing.T) {
	repository, err := filepath.Abs(root)
	require.NoError(t, err)
	all, err := exercise.All(repository)
	require.NoError(t, err)
	all = slices.DeleteFunc(all, func(e exercise.Exercise) bool { return e.Story == "" })
	require.NotEmpty(t, all)
	bugs, err := exercise.Bugs(repository)
	require.NoError(t, err)
	plant(t, slices.DeleteFunc(bugs, func(b zoo.Bug) bool { return !strings.HasPrefix(b.File, "exercises/") }))
	t.Chdir(t.TempDir()) // for the programs

	for _, e := range all {
		t.Run(e.ID, func(t *testing.T) {
			t.Setenv(zoo.Variable, e.ID)
			told, err := e.Harm(t.Context(), repository)
			require.NoError(t, err)
			assert.Contains(t, told, "should have heard", e.Story)
			assert.NotContains(t, told, "rule:")
		})
	}
}
