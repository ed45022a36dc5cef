package material

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
)

const projector = repository + "/docs/projector.html"

// allNotes returns the teacher's notes for all plans.
func allNotes(t *testing.T) string {
	pages, err := filepath.Glob(repository + "/docs/workshop*.md")
	require.NoError(t, err)
	var notes strings.Builder
	for _, page := range append(pages, game) {
		notes.WriteString(contents(t, page))
	}
	return notes.String()
}

// plan is a plan of the workshop, as the projector's page has it.
type plan struct {
	Name   string
	Phases []struct {
		Title   string
		Minutes int
		Slides  []slide
	}
}

// slide is what the projector shows at one time. docs/assets/projector.js explains the fields.
type slide struct {
	Say, Note, Result, Predict string
	Rules, Picture, Puzzle     string
	Round                      int
	Type, Output               []string
	Words                      map[string]string
}

func (p plan) slides() (all []slide) {
	for _, phase := range p.Phases {
		all = append(all, phase.Slides...)
	}
	return all
}

func plans(t *testing.T) []plan {
	var data struct{ Plans []plan }
	decoder := json.NewDecoder(strings.NewReader(matches(t, `(?s)id="data">(.*?)</script>`, contents(t, projector))[0]))
	decoder.DisallowUnknownFields()
	require.NoError(t, decoder.Decode(&data))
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

func TestTheProjectorKeepsTheTimesOfTheWorkshop(t *testing.T) {
	var names []string
	for _, p := range plans(t) {
		names = append(names, p.Name)
		var rows []string
		at := 0
		for _, phase := range p.Phases {
			rows = append(rows, fmt.Sprint(at, " | ", phase.Title))
			at += phase.Minutes
		}
		rows = append(rows, fmt.Sprint(at, " | The end"))
		assert.Equal(t, rows, matches(t, `(?m)^\| (\d+ \| .*?) \|`, p.table(t)), p.Name)
	}
	assert.ElementsMatch(t, names, matches(t, `<!-- plan: (.*) -->`, allNotes(t)))
}

func TestEveryExerciseThatTheTeacherSetsExists(t *testing.T) {
	for _, id := range matches(t, `\[(?:exercise )?([1-8]\.\d)\]`, allNotes(t)) {
		_, err := exercise.Find(repository, id)
		assert.NoError(t, err)
	}
}
