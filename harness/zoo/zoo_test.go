package zoo_test

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/engines/search"
	"zeyrho/harness/util/testdir"
	"zeyrho/harness/zoo"
)

func bugs(t *testing.T) (all []zoo.Bug, root string) {
	all, err := zoo.Bugs()
	require.NoError(t, err)
	root, err = filepath.Abs("../..")
	require.NoError(t, err)
	return all, root
}

func TestEveryBugAnswersToItsIDAndToItsName(t *testing.T) {
	all, _ := bugs(t)
	for _, b := range all {
		require.NotEmpty(t, b.Name, "add a few words to the name of %s, after a hyphen", b.File)
		for _, name := range []string{b.ID, b.Name, b.ID + "-" + b.Name} {
			var files []string
			for _, other := range all {
				if other.Called(name) {
					files = append(files, other.File)
				}
			}
			assert.Equal(t, []string{b.File}, files, "the bugs called %s", name)
		}
	}
}

// A cell that is red as planned must not count its own violation as the bug's.
func TestEveryCellWouldBeGreenWithoutItsBug(t *testing.T) {
	_, root := bugs(t)
	all, err := exercise.Bugs(root)
	require.NoError(t, err)
	for _, b := range all {
		require.NotEmpty(t, b.Title, b.ID)
		require.True(t, len(b.Cells) > 0 || !strings.HasPrefix(b.File, "harness/"), b.ID)
		for _, c := range b.Cells {
			if c.World == zoo.Search {
				_, err := search.Find(c.Scenario) // whose worlds must all pass
				require.NoError(t, err, b.ID)
				continue
			}
			if c.World == zoo.GoTest {
				sources := slices.Collect(maps.Values(testdir.Files(t, filepath.Join(root, c.Scenario))))
				declares := func(text string) bool { return strings.Contains(text, "\nfunc "+c.Checker+"(") }
				require.True(t, slices.ContainsFunc(sources, declares), "%s: %s has no test %s", b.ID, c.Scenario, c.Checker)
				continue
			}
			sc := matrix.Find(c.Scenario)
			require.NotEmpty(t, sc.Cells, b.ID)
			cell, ok := sc.Cell(c.Column, c.World)
			require.True(t, ok, "%s: %s has no cell %s %s", b.ID, c.Scenario, c.Column, c.World)
			require.NotEqual(t, matrix.NA, cell.Expect, b.ID)
			require.False(t, cell.Expect == matrix.Fails && cell.Checker == c.Checker, "%s: the cell fails without the bug", b.ID)
		}
	}
}

func TestEveryScenarioThatMustPassCatchesABug(t *testing.T) {
	all, _ := bugs(t)
	caught := make(map[string]bool)
	for _, b := range all {
		for _, c := range b.Cells {
			caught[c.Scenario] = true
		}
	}
	for _, sc := range matrix.All() {
		if slices.ContainsFunc(sc.Cells, func(c matrix.Cell) bool { return c.Expect == matrix.Pass }) {
			assert.True(t, caught[sc.Name], "no bug shows that %s sees anything", sc.Name)
		}
	}
}
