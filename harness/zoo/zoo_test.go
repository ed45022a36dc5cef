package zoo_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/exercise"
	"zeyrho/harness/scenario"
	"zeyrho/harness/search"
	"zeyrho/harness/zoo"
)

var refresh = flag.Bool("refresh", false, "write the table of bugs into docs/zoo.md")

func bugs(t *testing.T) (all []zoo.Bug, root string) {
	all, err := zoo.Bugs()
	require.NoError(t, err)
	root, err = filepath.Abs("../..")
	require.NoError(t, err)
	return all, root
}

func TestEveryBugFitsTheSourcesAndCompiles(t *testing.T) {
	_, root := bugs(t)
	all, err := exercise.Bugs(root)
	require.NoError(t, err)
	overlay, stale, err := zoo.Plant(root, t.TempDir(), all)
	require.NoError(t, err)
	for _, err := range stale {
		assert.NoError(t, err)
	}
	cmd := exec.Command("go", "build", "-buildmode", "archive", "-overlay", overlay, "./steps/...") // this build mode skips programs
	cmd.Dir = root
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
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
			sc, err := scenario.Find(c.Scenario)
			require.NoError(t, err, b.ID)
			cell, ok := sc.Cell(c.Column, c.World)
			require.True(t, ok, "%s: %s has no cell %s %s", b.ID, c.Scenario, c.Column, c.World)
			require.NotEqual(t, scenario.NA, cell.Expect, b.ID)
			require.False(t, cell.Expect == scenario.Fails && cell.Checker == c.Checker, "%s: the cell fails without the bug", b.ID)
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
	for _, sc := range scenario.All() {
		if slices.ContainsFunc(sc.Cells, func(c scenario.Cell) bool { return c.Expect == scenario.Pass }) {
			assert.True(t, caught[sc.Name], "no bug shows that %s sees anything", sc.Name)
		}
	}
}

func TestThePageListsTheBugs(t *testing.T) {
	all, root := bugs(t)
	path := filepath.Join(root, "docs", "zoo.md")
	page, err := os.ReadFile(path)
	require.NoError(t, err)
	const begin, end = "<!-- zoo -->\n", "<!-- /zoo -->\n"
	head, rest, ok := strings.Cut(string(page), begin)
	require.True(t, ok, "the page has a place for the bugs")
	_, tail, ok := strings.Cut(rest, end)
	require.True(t, ok, "the place has an end")
	want := head + begin + table(all) + end + tail
	if *refresh {
		require.NoError(t, os.WriteFile(path, []byte(want), 0o644))
		return
	}
	require.Equal(t, want, string(page), "the page differs from the bugs; fix it with: go test ./harness/zoo -run Page -refresh")
}

// Hunters know a bug by a number that never changes. The page links to every bug, so it does not
// show the numbers.
func TestEveryBugOfThePageCanBeHunted(t *testing.T) {
	all, root := bugs(t)
	seen, last := map[string]string{}, map[string]int{}
	for _, b := range all {
		var step, number int
		if _, err := fmt.Sscanf(b.Hunt, "%d.%d", &step, &number); err == nil {
			require.Equal(t, b.ID[:2], fmt.Sprintf("%02d", step), b.ID)
			require.Empty(t, seen[b.Hunt], "%s has the number of another bug", b.ID)
			seen[b.Hunt], last[b.ID[:2]] = b.ID, max(last[b.ID[:2]], number)
		}
	}
	for _, b := range all {
		if b.Hunt != "" || !slices.ContainsFunc(b.Cells, func(c zoo.Cell) bool { return c.World != zoo.Search }) {
			continue
		}
		require.True(t, *refresh, "%s has no number yet; give it one with: go test ./harness/zoo -run Page -refresh", b.ID)
		path := filepath.Join(root, b.File)
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		last[b.ID[:2]] = max(last[b.ID[:2]], 10) + 1
		hunt := fmt.Sprintf("\nHunt: %s.%d\n\n@@ ", strings.TrimLeft(b.ID[:2], "0"), last[b.ID[:2]])
		require.NoError(t, os.WriteFile(path, []byte(strings.Replace(string(text), "\n\n@@ ", hunt, 1)), 0o644))
	}
}

func table(all []zoo.Bug) string {
	var s strings.Builder
	s.WriteString("\n| bug | what it is | caught by | in the wild |\n|---|---|---|---|\n")
	for _, b := range all {
		var cells []string
		for _, c := range b.Cells {
			cells = append(cells, fmt.Sprintf("%s × %s, *%s*", c.Scenario, c.Column, c.Checker))
		}
		fmt.Fprintf(&s, "| [%s %s](../%s) | %s | %s | %s |\n", b.ID, b.Name, b.File, b.Title, strings.Join(cells, "; "), b.Wild)
	}
	return s.String() + "\n"
}
