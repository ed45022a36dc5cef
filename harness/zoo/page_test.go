package zoo_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/util/testdir"
	"zeyrho/harness/zoo"
)

var refresh = flag.Bool("refresh", false, "write the tables of bugs into README.md")

func TestThePageListsTheBugs(t *testing.T) {
	all, root := bugs(t)
	path := filepath.Join(root, "harness", "zoo", "README.md")
	page := testdir.Text(t, path)
	const begin, end = "<!-- zoo -->\n", "<!-- /zoo -->\n"
	head, rest, ok := strings.Cut(page, begin)
	require.True(t, ok, "the page has a place for the bugs")
	_, tail, ok := strings.Cut(rest, end)
	require.True(t, ok, "the place has an end")
	want := head + begin + tables(all) + end + tail
	if *refresh {
		require.NoError(t, os.WriteFile(path, []byte(want), 0o644))
		return
	}
	require.Equal(t, want, page, "the page differs from the bugs; fix it with: go test ./harness/zoo -run Page -refresh")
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
		text := testdir.Text(t, path)
		last[b.ID[:2]] = max(last[b.ID[:2]], 10) + 1
		hunt := fmt.Sprintf("\nHunt: %s.%d\n\n@@ ", strings.TrimLeft(b.ID[:2], "0"), last[b.ID[:2]])
		require.NoError(t, os.WriteFile(path, []byte(strings.Replace(text, "\n\n@@ ", hunt, 1)), 0o644))
	}
}

func TestEveryCheckerThatThePageNamesIsDefined(t *testing.T) {
	all, root := bugs(t)
	defined := map[string]bool{}
	for _, name := range []string{"harness/zoo/README.md", "docs/harness.md"} {
		page := testdir.Text(t, filepath.Join(root, name))
		for _, m := range regexp.MustCompile(`(?m)(?:^[-|]| and) \*\*([a-z-]+)\.?\*\*`).FindAllStringSubmatch(page, -1) {
			defined[m[1]] = true
		}
	}
	for _, b := range all {
		for _, c := range b.Cells {
			if c.World != zoo.Search && c.World != zoo.GoTest { // their names are whole sentences
				assert.True(t, defined[c.Checker], "%s: define %q under “The other checkers” in harness/zoo/README.md", b.ID, c.Checker)
			}
		}
	}
}

// tables returns a heading and a table for each step's bugs. They must be sorted by ID.
func tables(all []zoo.Bug) string {
	var s strings.Builder
	for i, b := range all {
		if step := b.ID[:2]; i == 0 || all[i-1].ID[:2] != step {
			fmt.Fprintf(&s, "\n### Step %s\n\n", strings.Replace(matrix.StepName(step), "-", ": ", 1))
			s.WriteString("| bug | what it is | caught by | in the wild |\n|---|---|---|---|\n")
		}
		var cells []string
		for _, c := range b.Cells {
			where := c.Scenario + " × " + c.Column
			if c.World == zoo.GoTest {
				where = "go test " + c.Scenario
			}
			cells = append(cells, fmt.Sprintf("%s, *%s*", where, c.Checker))
		}
		fmt.Fprintf(&s, "| [%s %s](bugs/%s) | %s | %s | %s |\n", b.ID, b.Name, filepath.Base(b.File), b.Title, strings.Join(cells, "; "), b.Wild)
	}
	return s.String() + "\n"
}
