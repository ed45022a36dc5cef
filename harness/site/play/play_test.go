package play

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
)

func TestMain(m *testing.M) { os.Exit(slow.Run(m)) }

const fencing = `
story: 05 fencing
frames:
  - move: "deliver #2"
    function: replication.Replication.handleAppendEntries
    line: "if m.Term < r.Term"
    headline: n2 hears from n1.
    ask: Well?
without:
  - {move: "deliver #2", function: replication.Replication.handleAppendEntries, headline: It gives way.}
with:
  - move: "deliver #2"
    function: replication.Replication.handleAppendEntries
    line: "if m.Term < r.Term"
    headline: It refuses.
ending: That is fencing.
`

// still plays the play above, with one replacement in its text.
func still(t *testing.T, old, fresh string) (Still, error) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	require.Contains(t, fencing, old)
	p, err := parse("x", []byte(strings.Replace(fencing, old, fresh, 1)))
	if err != nil {
		return Still{}, err
	}
	return p.Still(t.Context(), root, "docs/inside/05-replication.md")
}

func TestARuleIsAskedAboutAndThenPlayedWithoutAndWith(t *testing.T) {
	s, err := still(t, "", "")
	require.NoError(t, err)
	text := strings.Join(s.Markdown, "\n")
	for _, next := range []string{
		LegendMark, "](../assets/play-x-1.svg)\n\n**1. n2 hears from n1.**", "// ▲ term 1 < term 2\n", "Well?", Fold,
		WithoutMark, "-\tif m.Term < r.Term {",
		WithMark, "// ▲ term 1 < term 2 → true, so the branch is taken",
		"| ✗ Bob asks `get seat, at n2` and hears `\"Alice\"` | ✓ Bob asks `get seat, at n2` and hears `\"Bob\"` |",
	} {
		require.Contains(t, text, next)
		_, text, _ = strings.Cut(text, next)
	}
	assert.Len(t, s.Pictures, 3)
	assert.Contains(t, string(s.Pictures["docs/assets/play-x-3.svg"]), "held until the sync")
}

func TestAFunctionIsListedOnceAndThenOnlyAroundItsMark(t *testing.T) {
	s, err := still(t, "", "")
	require.NoError(t, err)
	text := strings.Join(s.Markdown, "\n")
	assert.Equal(t, 3, strings.Count(text, "func (r *Replication) handleAppendEntries("), "every frame says where it is")
	assert.Equal(t, 3, strings.Count(text, "r.ObserveTerm(m.Term)"), "the line above the mark")
	assert.Equal(t, 1, strings.Count(text, "r.appendEntries("), "a line far from the mark")
}

func TestTheLastFrameWithoutTheRuleShowsTheHarm(t *testing.T) {
	drawn, err := os.ReadFile("../../../docs/assets/play-04-early-read-4.svg")
	require.NoError(t, err)
	assert.Contains(t, string(drawn), "✗ hears &#34;Alice&#34;") // Bob heard that in the previous frame
}

func TestAPlayThatTheRunDoesNotBearOutIsRefused(t *testing.T) {
	for _, c := range []struct{ old, fresh, want string }{
		{`line: "if m.Term < r.Term"`, "line: r.noteLeader(m)", `the line "r.noteLeader(m)" ran 0 times`},
		{"ask: Well?", "ask: Well?\n    time: 9", "ran 1 times"},
		{"ask: Well?", "ask: Well?\n    arrived: [you have my vote]", "no message with"},
		{"ask: Well?", "ask: Well?\n    server: the cloud", "has no panel"},
		{`line: "if m.Term < r.Term"`, "line: return", "must be in one line"},
		{`"deliver #2"`, "deliver", "2 moves begin with"},
		{"ask: Well?", "ask: Well?\n    picture: move", "differs before the question"},
		{"function: replication.Replication.handleAppendEntries, ", "", "no frame without the rule shows it struck out"},
	} {
		_, err := still(t, c.old, c.fresh)
		assert.ErrorContains(t, err, c.want)
	}
}

func TestAPlayOfTheWrongShapeIsRefused(t *testing.T) {
	for _, c := range []struct{ old, fresh, want string }{
		{"ending:", "endnig:", "endnig"},
		{"headline: It refuses.", "headline: Seat #1 is taken.", `takes "#1 is taken." for a comment`},
		{fencing, "", "it is empty"},
		{"ask: Well?", "", "asks, and no other"},
		{"ending: That is fencing.", "", "go together"},
		{"with:", "with:" + strings.Repeat("\n  - {move: x, headline: x}", 5), "at most 8"},
	} {
		_, err := still(t, c.old, c.fresh)
		assert.ErrorContains(t, err, c.want)
	}
}

func TestACutKeepsTheBlocksAroundItsLines(t *testing.T) {
	const function = "func f() {\n\ta()\n\tswitch {\n\tcase b:\n\t\tc()\n\tcase d:\n\t\te()\n\t\tg()\n\tcase h:\n\t\ti()\n\t}\n}"
	l := listing{lines: compare(function, function, 1)}
	require.NoError(t, l.cut([]string{"e()"}))
	want := "```go\nfunc f() {\n\t// …\n\tswitch {\n\t// …\n\tcase d:\n\t\te()\n\t\t// …\n\t}\n}\n```"
	assert.Equal(t, want, strings.Join(l.markdown(), "\n"))
}

func TestTheBlockAboveAMarkIsLeftOut(t *testing.T) {
	const function = "func f() {\n\tif a {\n\t\tb()\n\t}\n\tc()\n\td()\n\te()\n}"
	l := listing{lines: compare(function, function, 1)}
	l.lines[4].isLit = true
	l.keepAroundMark()
	assert.Equal(t, "```go\nfunc f() {\n\t// …\n\tc() // ◀\n\td()\n\t// …\n}\n```", strings.Join(l.markdown(), "\n"))
}

func TestAPartMayBeOpenEndedAndAGapMayHaveWords(t *testing.T) {
	lines := strings.Split("func f() {\n\ta()\n\tb()\n\tc()\n\td()\n\te()\n}", "\n")
	kept, err := Cut(lines, []string{".. a()", "// … why", "c()", "e() .."})
	require.NoError(t, err)
	assert.Equal(t, "func f() {\n\ta()\n\t// … why\n\tc()\n\t// …\n\te()\n}", strings.Join(kept, "\n"))

	for part, want := range map[string]string{"x()": "no line has", "() ..": "is in 6", "c() .. a()": "has no end"} {
		_, err := Cut(lines, []string{part})
		assert.ErrorContains(t, err, want)
	}
}

// harness/site/cmd/listings plays them. This finds those that it would never get to.
func TestEveryPlayAndEveryPictureOfOneIsOnAPage(t *testing.T) {
	var shown string
	pages, _ := filepath.Glob("../../../steps/*/*.md")
	optionalLabs, _ := filepath.Glob("../../../steps/*/*/README.md")
	pages = append(pages, optionalLabs...)
	inside, _ := filepath.Glob("../../../docs/inside/*.md")
	for _, page := range append(pages, inside...) {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		shown += string(text)
	}
	plays, _ := filepath.Glob("../../../docs/plays/*.yml")
	require.NotEmpty(t, plays)
	for _, file := range plays {
		assert.True(t, strings.Contains(shown, "<!-- play: "+strings.TrimSuffix(filepath.Base(file), ".yml")+" -->"), file)
	}
	strips, _ := filepath.Glob("../../../docs/assets/play-*.svg")
	for _, file := range strips {
		assert.True(t, strings.Contains(shown, filepath.Base(file)), file)
	}
}
