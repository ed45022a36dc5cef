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
	planOfPuzzles = "Raft"
	testedPuzzle  = "saved-vote" // the closing test, which has a page of its own
)

// puzzle is what the page of puzzles shows before the answer, in Markdown.
type puzzle struct {
	number   string
	title    string
	position string // the line that shows its picture
	task     string
}

func puzzleCalled(t *testing.T, name string) puzzle {
	still := regexp.MustCompile(`## (.*)\n\n<!-- puzzle: ` + regexp.QuoteMeta(name) + ` -->\n(.*)\n\n(.*)`)
	m := still.FindStringSubmatch(contents(t, puzzlesPage))
	require.NotNil(t, m, "docs/puzzles.md has no puzzle %s", name)
	number := matches(t, `(?m)^(\d+)\. \[.*\]\(#`+regexp.QuoteMeta(name)+`\)`, contents(t, puzzlesPage))[0]
	return puzzle{number: number, title: m[1], position: m[2], task: m[3]}
}

func (p puzzle) heading() string { return "Puzzle " + p.number + ": " + p.title }

// onPaper returns the puzzle as HTML for a sheet, with its starting logs.
func (p puzzle) onPaper(t *testing.T) string {
	const article = `<article class="puzzle"><figure class="logs" style="--end: %d">%s</figure>
<section><h3>%s</h3>
%s<p class="prediction">Moves:</p></section></article>
`
	end := storyOf(t, pictureLine.FindStringSubmatch(p.position)[1]).Ends[0]
	return fmt.Sprintf(article, end, pictureHTML(t, p.position), html.EscapeString(p.heading()), toHTML(t, p.task))
}

// asTest returns the puzzle as HTML for one student to hand in.
func (p puzzle) asTest(t *testing.T) string {
	const section = `<section><p class="name">Name:</p>
%s<p>n3 is still in term 0. You can kill a node, start it, let its timer run out, deliver or lose a message, and let Alice or Bob book at a leader.
Number your moves. Below them, write a rule that would stop them.</p></section>
`
	return fmt.Sprintf(section, p.onPaper(t))
}

// assets/sheet.css crops each picture to its logs.
func TestASheetCutsOffNoLog(t *testing.T) {
	const width = 230.0
	for _, picture := range matches(t, `src="assets/(.*?)\.svg"`, contents(t, sheets[planOfPuzzles])+contents(t, closingTest)) {
		svg := contents(t, repository+"/docs/assets/"+picture+".svg")
		for _, m := range regexp.MustCompile(`<rect [^>]*x="([\d.]+)"[^>]* width="([\d.]+)"`).FindAllStringSubmatch(svg, -1) {
			var left, size float64
			_, err := fmt.Sscan(m[1]+" "+m[2], &left, &size)
			require.NoError(t, err)
			assert.Less(t, left+size, width, picture)
		}
	}
}

func TestThePlanOfPuzzlesNeedsNoTerminal(t *testing.T) {
	for _, s := range planCalled(t, planOfPuzzles).slides() {
		assert.Empty(t, s.Type, s.Say)
	}
}

// Students find a puzzle by its number and title, so the notes must have the same ones as the page.
func TestEveryPhaseHasNotesThatNameItsPuzzles(t *testing.T) {
	link := regexp.MustCompile(`\[[^\]]*\]\(puzzles\.md#([\w-]+)\)`)
	linkTo := func(name string) string {
		p := puzzleCalled(t, name)
		return fmt.Sprintf("[%s, %s](puzzles.md#%s)", p.number, p.title, name)
	}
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
	b.Open(address + "#raft/counting-copies")
	assert.Equal(t, "Puzzle 15: Figure 8", b.Text("main .question h2"))
	assert.Equal(t, "Open the puzzle", b.Text("main .link"))
	assert.Equal(t, strings.Replace(address, "docs/projector.html", ".build/puzzles.html#figure-8", 1), b.Value(`$("main .link").href`))
}
