package material

import (
	"encoding/base64"
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/browsertest"
)

const sheet, rulesPage = repository + "/docs/workshop-sheet.html", repository + "/docs/election-rules.html"

// backOfTheSheet returns the experiments on failover as HTML. Each ends where the projector shows its result.
func backOfTheSheet(t *testing.T) string {
	var back strings.Builder
	asked := regexp.MustCompile(`[A-Z][^.?]*\?`)
	for _, phase := range failover(t).Phases {
		var lines, questions []string
		firstSlide := 0
		for i, s := range phase.Slides {
			if s.isExperiment() {
				if lines == nil {
					firstSlide = i + 1
				}
				lines = append(lines, s.prompted()...)
				questions = append(questions, asked.FindAllString(s.Say, -1)...)
			}
			if s.Result == "" || lines == nil {
				continue
			}
			title := fmt.Sprintf("%s, slide %d", phase.Title, firstSlide)
			if !strings.HasPrefix(lines[0], "$") {
				title += " (continues the previous one)"
			}
			fmt.Fprintf(&back, "<article><h3>%s</h3>\n<pre><code>%s</code></pre>\n<p>%s</p><p class=\"prediction\">We predict:</p></article>\n",
				title, html.EscapeString(strings.Join(lines, "\n")), html.EscapeString(strings.Join(questions, " ")))
			lines, questions = nil, nil
		}
	}
	return back.String()
}

// onTheSheet returns the terms that a section of the sheet explains.
func onTheSheet(t *testing.T, section string) (terms []string) {
	text := matches(t, `(?s)<section id="`+section+`">(.*?)</section>`, contents(t, sheet))[0]
	for _, term := range matches(t, `<dt.*?>(.*?)<dd>`, text) {
		terms = append(terms, strings.Split(strings.NewReplacer("<code>", "", "</code>", "").Replace(term), "<br>")...)
	}
	return terms
}

func verbOf(command string) string { return strings.Fields(command)[0] }

func TestTheSheetHasEveryCommandOfTheFailoverPlan(t *testing.T) {
	var verbs []string
	for _, command := range onTheSheet(t, "shell") {
		verbs = append(verbs, verbOf(command))
	}
	for _, line := range failoverCommands(t) {
		switch verbOf(line) {
		case "make":
			assert.Contains(t, onTheSheet(t, "make"), line)
		default:
			assert.Contains(t, verbs, verbOf(line))
		}
	}
}

func TestEveryCommandOnTheSheetExists(t *testing.T) {
	verbs := append(matches(t, `(?m)(?:\A|\n\n)(\S+)`, contents(t, repository+"/harness/lab/help.txt")), "put", "get", "help")
	for _, command := range onTheSheet(t, "shell") {
		assert.Contains(t, verbs, verbOf(command))
	}

	targets := strings.Fields(strings.Join(matches(t, `(?m)^([a-z][a-z %-]*):`, contents(t, repository+"/Makefile")), " "))
	number := regexp.MustCompile(`[\d.]+$`)
	for _, command := range append(onTheSheet(t, "make"), onTheSheet(t, "code")...) {
		assert.Contains(t, targets, number.ReplaceAllString(strings.Fields(command)[1], "%"))
	}
}

func TestTheSheetUsesTheWordsOfTheGlossary(t *testing.T) {
	defined := strings.ToLower(strings.Join(matches(t, `\*\*(.+?)\*\*`, contents(t, repository+"/docs/glossary.md")), "\n"))
	for _, word := range onTheSheet(t, "words") {
		assert.True(t, strings.Contains(defined, word), "the glossary does not define %q", word)
	}
}

func TestTheSheetPrintsOnTwoSides(t *testing.T) { printsOn(t, sheet, 2) }

func TestTheRulesPrintOnOnePage(t *testing.T) { printsOn(t, rulesPage, 1) }

func printsOn(t *testing.T, file string, pages int) {
	b, _ := project(t, file, 1280, 720)
	for paper, inches := range map[string][2]float64{"A4": {8.27, 11.69}, "Letter": {8.5, 11}} {
		printed := b.Call("Page.printToPDF", browsertest.Params{"paperWidth": inches[0], "paperHeight": inches[1]})
		pdf, err := base64.StdEncoding.DecodeString(printed["data"].(string))
		require.NoError(t, err)
		assert.Len(t, regexp.MustCompile(`/Type /Page\b`).FindAll(pdf, -1), pages, paper)
	}
}
