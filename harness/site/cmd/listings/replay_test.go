package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A page that leads from an empty folder to a small stage 01, in two pieces.
const (
	firstPiece  = "<details>\n\n<!-- piece: main.go -->\n´´´go\npackage main\n\nfunc main() {\n\tprintln(1)\n}\n´´´\n\n</details>\n\n"
	secondPiece = "Write ´func two() int´.\n\n<!-- piece: main.go -->\n´´´go\nfunc two() int { return 2 }\n´´´\n\n" +
		"<!-- piece: main.go -->\n´´´diff\n@@ func main @@\n-\tprintln(1)\n+\tprintln(two())\n }\n´´´\n\n"
	firstRun  = "<!-- try -->\n´´´console\n$ go run -C ../mine .\n1\n´´´\n\n"
	secondRun = "<!-- try -->\n´´´console\n$ go run -C ../mine .\n2\n´´´\n\n"
	smallPage = firstPiece + firstRun + secondPiece + secondRun
)

// replaySmall returns what is wrong with a page for the small stage 01.
func replaySmall(t *testing.T, text string) []string {
	t.Helper()
	c, _ := checkSmall(t, false, "x\n",
		"Makefile", "scratch:\n\tmkdir $(MINE) && cp go.mod $(MINE)\n",
		"mkdocs.yml", "nav:\n  - index.md\n  - from-scratch/01-a.md\n",
		"solutions/from-scratch/01/main.go", "package main\n\nfunc main() {\n\tprintln(two())\n}\n\nfunc two() int { return 2 }\n",
		"docs/from-scratch/01-a.md", strings.ReplaceAll(text, "´", "`"))
	return c.findings
}

func TestAPageThatLeadsToItsStageIsLeftAlone(t *testing.T) {
	assert.Empty(t, replaySmall(t, smallPage))
}

func TestAPageThatMisleadsIsReported(t *testing.T) {
	changed := func(old, new string) string { return strings.Replace(smallPage, old, new, 1) }
	for name, c := range map[string]struct{ text, want string }{
		"a missing piece":        {firstPiece + firstRun, "the pieces do not add up to solutions/from-scratch/01/main.go"},
		"a file too many":        {smallPage + "<!-- piece: b.go -->\n´´´go\npackage main\n´´´\n" + secondRun, "do not add up to solutions/from-scratch/01/b.go"},
		"an import too early":    {changed("package main\n", "package main\n\nimport \"os\"\n"), `"os" imported and not used`},
		"a diff that fits badly": {changed("-\tprintln(1)", "-\tprintln(3)"), "does not have this line at this place: println(3)"},
		"an old output":          {changed("\n2\n", "\n3\n"), "-3\n+2\n"},
		"no run in between":      {changed(firstRun, ""), "no run follows this piece"},
		"no run at the end":      {changed(secondRun, ""), "no run follows this piece"},
		"an old signature":       {changed("´func two() int´", "´func two() uint´"), "does not declare func two() uint"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			assert.Contains(t, strings.Join(replaySmall(t, c.text), "\n"), c.want)
		})
	}
}

func TestAPageAndItsSequelAreReplayedTogether(t *testing.T) {
	all := []string{"docs/from-scratch/shards.md", "solutions/from-scratch/shards/operator-errors.md", "solutions/from-scratch/shards/upgrade.md"}
	for _, path := range all {
		assert.Equal(t, all, replayedWith(path))
	}
	assert.Equal(t, []string{"docs/index.md"}, replayedWith("docs/index.md"))
}

func TestOnlyThePageOfAStageHasPieces(t *testing.T) {
	c, _ := checkSmall(t, false, firstPiece)
	require.Len(t, c.findings, 1)
	assert.Contains(t, c.findings[0], "only the page of a stage")
}

func TestAHunkMustFitInOnePlace(t *testing.T) {
	lines := []string{"a", "}", "", "b", "}"}
	_, err := patch(lines, []string{"+c", " }"})
	require.ErrorContains(t, err, "at line 2 and at line 5")
	got, err := patch(lines, []string{" }", "", "-b", "+c", "@@", "+first", " a"})
	require.NoError(t, err)
	assert.Equal(t, []string{"first", "a", "}", "", "c", "}"}, got)
}

func TestAPieceGoesAboveADeclarationAndItsComment(t *testing.T) {
	lines := []string{"type Logs int", "", "// Log is a log.", "type Log int", "", "func (l *Log) At() {}"}
	for name, want := range map[string]int{"Log": 2, "At": 5} {
		got, err := startOf(name, lines)
		require.NoError(t, err)
		assert.Equal(t, want, got, name)
	}
	_, err := startOf("From", lines)
	assert.ErrorContains(t, err, "no function or type From")
}
