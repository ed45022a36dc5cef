package material

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	puzzlesPage   = repository + "/docs/puzzles.md"
	planOfPuzzles = "Failover"
)

// puzzle is what the page of puzzles shows before the answer, in Markdown.
type puzzle struct {
	title    string
	position string // the line that shows its picture
	task     string
}

func puzzleCalled(t *testing.T, name string) puzzle {
	still := regexp.MustCompile(`## (.*)\n\n<!-- puzzle: ` + regexp.QuoteMeta(name) + ` -->\n(.*)\n\n(.*)`)
	m := still.FindStringSubmatch(contents(t, puzzlesPage))
	require.NotNil(t, m, "docs/puzzles.md has no puzzle %s", name)
	return puzzle{title: m[1], position: m[2], task: m[3]}
}

// onPaper returns the puzzle as HTML for the back of a sheet.
func (p puzzle) onPaper(t *testing.T) string {
	const article = "<article class=\"puzzle\"><h3>%s</h3>\n%s<p class=\"prediction\">Our moves:</p></article>\n"
	return fmt.Sprintf(article, html.EscapeString(p.title), toHTML(t, p.task))
}

func TestThePlanOfPuzzlesNeedsNoTerminal(t *testing.T) {
	for _, s := range planCalled(t, planOfPuzzles).slides() {
		assert.Empty(t, s.Type, s.Say)
	}
}

// Students find a puzzle by its title, so the notes must have the same one as the page.
func TestEveryPhaseHasNotesThatNameItsPuzzles(t *testing.T) {
	link := regexp.MustCompile(`\[[^\]]*\]\(puzzles\.md#([\w-]+)\)`)
	linkTo := func(name string) string { return fmt.Sprintf("[%s](puzzles.md#%s)", puzzleCalled(t, name).title, name) }
	for _, m := range link.FindAllStringSubmatch(allNotes(t), -1) {
		assert.Equal(t, linkTo(m[1]), m[0])
	}
	for _, p := range plans(t) {
		rows := matches(t, `(?m)^(\| \d.*)`, p.table(t))
		for i, phase := range p.Phases {
			for _, s := range phase.Slides {
				if s.Puzzle != "" {
					assert.Contains(t, rows[i], linkTo(s.Puzzle), p.Name)
				}
			}
		}
	}
}

func TestASlideLinksToItsPuzzle(t *testing.T) {
	b, address := project(t, projector, 1280, 720)
	b.Open(address + "#failover/counting-copies")
	assert.Equal(t, "Figure 8", b.Text("main .question h2"))
	assert.Equal(t, "Open the puzzle", b.Text("main .link"))
	assert.Equal(t, strings.Replace(address, "docs/projector.html", ".build/puzzles.html#figure-8", 1), b.Value(`$("main .link").href`))
}
