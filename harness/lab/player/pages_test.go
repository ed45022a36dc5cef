package player_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/lab/player"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/testdir"
	"zeyrho/harness/zoo"
)

// broken matches the comment above a story that an Inside page tells without its rule, or above the edit that an elective asks for.
var broken = regexp.MustCompile(`<!-- story: (\d\d) (\S+) (without|edit)\b`)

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

// removal returns the edit that takes the rule of a story away.
func removal(t *testing.T, programs, step, name string) zoo.Bug {
	t.Helper()
	program, err := player.Build(t.Context(), root, step, filepath.Join(programs, step))
	require.NoError(t, err)
	runs, err := program.PlayWanted(t.Context(), func(t storyrun.Run) bool { return t.Name == name })
	require.NoError(t, err)
	require.Len(t, runs, 1, name)
	bug, err := zoo.Read(filepath.Join(root, runs[0].About.Without))
	require.NoError(t, err)
	return bug
}

func distinct(bugs []zoo.Bug) []zoo.Bug {
	byID := map[string]zoo.Bug{}
	for _, b := range bugs {
		byID[b.ID] = b
	}
	return slices.Collect(maps.Values(byID))
}

// The job route makes the edits of each step's own lab. This tests the optional labs, which are in folders.
func TestAfterEachChangeUnderBreakItTheQuotedStoryIsToldFirst(t *testing.T) {
	programs := t.TempDir()
	for step := 1; step <= feature.LastStep(); step++ {
		dir := feature.Dir(fmt.Sprintf("%02d", step))
		t.Run(dir, func(t *testing.T) {
			pages, err := filepath.Glob(filepath.Join(root, "steps", dir, "*", "README.md"))
			require.NoError(t, err)
			var quotes [][]string
			var sections []string // the one that each quote stands in
			for _, page := range pages {
				_, section, _ := strings.Cut(testdir.Text(t, page), "\n## Break it\n")
				section, _, _ = strings.Cut(section, "\n## ")
				found := broken.FindAllStringSubmatch(section, -1)
				require.NotEmpty(t, found, page)
				quotes, sections = append(quotes, found...), append(sections, slices.Repeat([]string{section}, len(found))...)
			}
			var bugs []zoo.Bug
			for _, quote := range quotes {
				bugs = append(bugs, removal(t, programs, quote[1], quote[2]))
			}
			plant(t, distinct(bugs))

			for i, bug := range bugs {
				t.Setenv(zoo.Variable, bug.ID)
				opening, err := player.Open(t.Context(), root, step, programs, change.Change{})
				require.NoError(t, err)
				assert.Equal(t, quotes[i][2], opening.Told().Name, "%s", opening)

				changed, err := zoo.Find(root, bug.Edits[0].In)
				require.NoError(t, err)
				assert.Contains(t, sections[i], changed.Decl.Name.Name)
				assert.Contains(t, sections[i], "git restore "+strings.TrimPrefix(changed.File, root+"/"))
			}
		})
	}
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
