package material

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/matrix"
)

const projector = repository + "/docs/projector.html"

// allNotes returns the teacher's notes for all plans.
func allNotes(t *testing.T) string {
	pages, err := filepath.Glob(repository + "/docs/workshop*.md")
	require.NoError(t, err)
	var notes strings.Builder
	for _, page := range pages {
		notes.WriteString(contents(t, page))
	}
	return notes.String()
}

// plan is a plan of the workshop, as the projector's page has it.
type plan struct {
	Name   string
	Start  int // minutes after midnight; 0 if the plan has no clock times
	Phases []struct {
		Title, Exercise string
		Minutes         int
		Slides          []slide
	}
}

// slide is what the projector shows at one time. docs/assets/projector.js explains the fields.
type slide struct {
	Use, Say, Note, Result, From  string
	Predict, Rules, Picture, Tour string
	Puzzle                        string
	Round                         int
	Type, Output                  []string
	Words                         map[string]string
	Drawing, Matrix               bool
}

func (p plan) slides() (all []slide) {
	for _, phase := range p.Phases {
		all = append(all, phase.Slides...)
	}
	return all
}

// plans returns the plans, with the shared slides in their places.
func plans(t *testing.T) []plan {
	var data struct {
		Plans  []plan
		Shared map[string][]slide
	}
	decoder := json.NewDecoder(strings.NewReader(matches(t, `(?s)id="data">(.*?)</script>`, contents(t, projector))[0]))
	decoder.DisallowUnknownFields()
	require.NoError(t, decoder.Decode(&data))
	for _, p := range data.Plans {
		for i, phase := range p.Phases {
			var slides []slide
			for _, s := range phase.Slides {
				if s.Use == "" {
					slides = append(slides, s)
					continue
				}
				require.NotEmpty(t, data.Shared[s.Use], s.Use)
				slides = append(slides, data.Shared[s.Use]...)
			}
			p.Phases[i].Slides = slides
		}
	}
	return data.Plans
}

// table returns a plan's table in the teacher's notes.
func (p plan) table(t *testing.T) string {
	return matches(t, `<!-- plan: `+p.Name+` -->\s+((?:\|.*\n)+)`, allNotes(t))[0]
}

func planCalled(t *testing.T, name string) plan {
	all := plans(t)
	i := slices.IndexFunc(all, func(p plan) bool { return p.Name == name })
	require.NotEqual(t, -1, i, name)
	return all[i]
}

// nameOf returns what readers call a chapter. The file of the elective on two-phase commit shares its number with chapter 08.
func nameOf(chapter string) string {
	if chapter == "08-two-phase-commit" {
		return "two-phase commit"
	}
	return "chapter " + chapter[:2]
}

func TestEveryPhaseHasNotesThatNameItsQuestion(t *testing.T) {
	for _, p := range plans(t) {
		notes := matches(t, `(?m)^\| [\d:]+ \| .*? \|(.*)\|$`, p.table(t))
		require.Len(t, notes, len(p.Phases)+1, p.Name)
		for i, phase := range p.Phases {
			if phase.Title != "Break" && phase.Title != "Lunch" {
				assert.NotEmpty(t, strings.Trim(notes[i], " |"), "%s, %s", p.Name, phase.Title)
			}
			var links []string
			for _, s := range phase.Slides {
				if chapter, n, asks := strings.Cut(s.Predict, " "); asks {
					links = append(links, fmt.Sprintf("[%s, question %s](%s.md#predict)", nameOf(chapter), n, chapter))
				}
			}
			assert.Equal(t, links, regexp.MustCompile(`\[[^\]]*\]\([^)]*#predict\)`).FindAllString(notes[i], -1), "%s, %s", p.Name, phase.Title)
		}
	}
}

func TestTheProjectorKeepsTheTimesOfTheWorkshop(t *testing.T) {
	var names []string
	for _, p := range plans(t) {
		names = append(names, p.Name)
		var rows []string
		at := p.Start
		row := func(title string) {
			when := strconv.Itoa(at)
			if p.Start > 0 {
				when = fmt.Sprintf("%02d:%02d", at/60, at%60)
			}
			rows = append(rows, when+" | "+title)
		}
		for _, phase := range p.Phases {
			row(phase.Title)
			at += phase.Minutes
		}
		row("The end")
		assert.Equal(t, rows, matches(t, `(?m)^\| ([\d:]+ \| .*?) \|`, p.table(t)), p.Name)
	}
	assert.ElementsMatch(t, names, matches(t, `<!-- plan: (.*) -->`, allNotes(t)))
}

func TestThePlansGiveEveryExerciseItsMinutes(t *testing.T) {
	for _, p := range plans(t) {
		given := map[string]int{}
		for _, phase := range p.Phases {
			given[phase.Exercise] += phase.Minutes
		}
		delete(given, "")
		for id, minutes := range given {
			e, err := exercise.Find(repository, id)
			require.NoError(t, err)
			assert.GreaterOrEqual(t, minutes, e.Minutes, "%s, %s", p.Name, id)
		}
	}
}

func TestEverythingThatTheWorkshopNamesExists(t *testing.T) {
	// A number such as 4.2 is taken for an exercise, so outside a transcript, times are given in whole seconds.
	prose := regexp.MustCompile("(?s)```console.*?```").ReplaceAllString(allNotes(t), "")
	both := prose + matches(t, `(?s)id="data">(.*?)</script>`, contents(t, projector))[0]
	all, err := exercise.All(repository)
	require.NoError(t, err)
	exists := map[string]bool{}
	for _, e := range all {
		exists[e.ID] = true
	}
	for _, id := range matches(t, `\b((?:[Hh]unt[- ])?[1-8]\.\d\d?)\b`, both) {
		id = strings.ToLower(strings.ReplaceAll(id, " ", "-"))
		assert.True(t, exists[id], "there is no exercise %s", id)
	}
	tours := matches(t, `"name": "(.*?)"`, contents(t, repository+"/harness/site/playground/world/tours.json"))
	assert.Subset(t, tours, matches(t, `(?:"tour": "|playground\.md#)([\w-]+)`, both))
}

func TestTheProjectorHasTheDrawingWithoutItsAnswers(t *testing.T) {
	_, drawing, _ := strings.Cut(contents(t, repository+"/docs/assets/04-torn.svg"), "</style>\n")
	answers := regexp.MustCompile(`(?m)^<(text class="say"|path class="mark").*\n|</svg>\s*`)
	drawing = answers.ReplaceAllString(drawing, "")
	for i, heading := range matches(t, `<text class="head".*?(>.*<)`, drawing) {
		drawing = strings.Replace(drawing, heading, fmt.Sprintf(">%c<", 'A'+i), 1)
	}
	assert.Equal(t, drawing, matches(t, `(?s)"drawing"><svg .*?\n(.*?) *</svg>`, contents(t, projector))[0])
}

func TestTheProjectorsCornerOfTheMatrixIsTrue(t *testing.T) {
	for _, row := range matches(t, `<th scope="row">(.*)`, contents(t, projector)) {
		name, _, _ := strings.Cut(row, "<")
		s := matrix.Find(name)
		require.NotEmpty(t, s.Cells)
		want := []string{"–", "–", "–", "–", "–"}
		for _, c := range s.Cells {
			step := slices.Index([]string{"01", "02", "03", "04", "05"}, c.Column)
			switch {
			case step < 0:
			case c.Expect == matrix.Fails:
				want[step] = "✗"
			case c.Expect == matrix.Pass && want[step] != "✗":
				want[step] = "✓"
			}
		}
		assert.Equal(t, want, matches(t, `<td.*?>(.)`, row), name)
	}
}
