package material

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/browsertest"
	"zeyrho/harness/exercise"
	"zeyrho/harness/scenario"
)

const workshop, projector = repository + "/docs/workshop.md", repository + "/docs/projector.html"

// plan is a plan of the workshop, as the projector's page has it.
type plan struct {
	Name   string
	Start  int // minutes after midnight; 0 if the plan has no clock times
	Phases []struct {
		Title, Exercise string
		Minutes         int
	}
}

func plans(t *testing.T) (all []plan) {
	require.NoError(t, json.Unmarshal([]byte(matches(t, `(?s)id="data">(.*?)</script>`, contents(t, projector))[0]), &all))
	return all
}

func TestTheProjectorKeepsTheTimesOfTheWorkshop(t *testing.T) {
	page := contents(t, workshop)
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
		table := matches(t, `<!-- plan: `+p.Name+` -->\s+((?:\|.*\n)+)`, page)[0]
		assert.Equal(t, rows, matches(t, `(?m)^\| ([\d:]+ \| .*?) \|`, table), p.Name)
	}
	assert.ElementsMatch(t, names, matches(t, `<!-- plan: (.*) -->`, page))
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
	// A number such as 4.2 is taken for an exercise, so times are given in whole seconds.
	both := contents(t, workshop) + matches(t, `(?s)id="data">(.*?)</script>`, contents(t, projector))[0]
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
	tours := matches(t, `"name": "(.*?)"`, contents(t, repository+"/harness/playground/world/tours.json"))
	tours = append(tours, matches(t, `anchor: "(.*?)"`, contents(t, repository+"/harness/playground/assets/challenge.js"))...)
	assert.Subset(t, tours, matches(t, `(?:"tour": "|playground\.md#)([\w-]+)`, both))
}

func TestTheProjectorHasTheDrawingWithoutItsAnswers(t *testing.T) {
	_, drawing, _ := strings.Cut(contents(t, repository+"/docs/assets/04-torn.svg"), "</style>\n")
	answers := regexp.MustCompile(`(?m)^<(text class="say"|path class="mark").*\n|</svg>\s*`)
	drawing = answers.ReplaceAllString(drawing, "")
	for i, heading := range matches(t, `<text class="head".*?(>.*<)`, drawing) {
		drawing = strings.Replace(drawing, heading, fmt.Sprintf(">%c<", 'A'+i), 1)
	}
	assert.Equal(t, drawing, matches(t, `(?s)<svg .*?\n(.*?) *</svg>`, contents(t, projector))[0])
}

func TestTheProjectorsCornerOfTheMatrixIsTrue(t *testing.T) {
	for _, row := range matches(t, `<th scope="row">(.*)`, contents(t, projector)) {
		name, _, _ := strings.Cut(row, "<")
		s, err := scenario.Find(name)
		require.NoError(t, err)
		want := []string{"–", "–", "–", "–", "–"}
		for _, c := range s.Cells {
			step := slices.Index([]string{"01", "02", "03", "04", "05"}, c.Column)
			switch {
			case step < 0:
			case c.Expect == scenario.Fails:
				want[step] = "✗"
			case c.Expect == scenario.Pass && want[step] != "✗":
				want[step] = "✓"
			}
		}
		assert.Equal(t, want, matches(t, `<td.*?>(.)`, row), name)
	}
}

func project(t *testing.T, file string, width, height int) (b *browsertest.Tab, address string) {
	b = browsertest.Start(t, width, height)
	file, err := filepath.Abs(file)
	require.NoError(t, err)
	b.Open("file://" + file)
	return b, "file://" + file
}

func TestTheProjectorCountsDownAndWaits(t *testing.T) {
	b, address := project(t, projector, 1280, 720)
	shown := func() string { return b.Text("h1, #clock, #status") }
	pass := func(minutes int) { b.Value(fmt.Sprintf(`place().since -= %d * minute; act(() => {})`, minutes)) }
	assert.Equal(t, "A store of your own", b.Text("#plans [aria-pressed=true]"))
	b.Click("#plans :nth-child(2)")
	b.Press("ArrowLeft")
	assert.Equal(t, "Kill a store\n10:00\n", shown())
	b.Click("#next")
	b.Click("#more")
	b.Call("Input.dispatchKeyEvent", browsertest.Params{"type": "keyDown", "key": "+"})
	assert.Equal(t, "5:00", b.Text("#clock"))
	assert.Equal(t, "Next: Three words (2 min)", b.Text("#then"))

	b.Press("Space") // it starts the clock and does not press the last button again
	b.Await(`$("#clock").textContent < "5:00"`)
	pass(2)
	b.Open(address)
	assert.Regexp(t, `^Find the red cell\n2:\d\d\n$`, shown(), "it runs on through a reload")
	b.Click("#start")
	paused := shown()
	assert.Contains(t, paused, "Paused")
	b.Click("#plans :last-child")
	b.Open(address)
	b.Click("#plans :nth-child(2)")
	assert.Equal(t, paused, shown(), "a look at another plan costs nothing")

	b.Press("Space")
	pass(30)
	assert.Equal(t, "Find the red cell\n0:00\nTime is up. Finish your thought.", shown())
	b.Click("#more")
	assert.Regexp(t, `^(1:00|0:\d\d)\n$`, b.Text("#clock, #status"))
	b.Press("ArrowRight")
	assert.Equal(t, "running", b.Value(`document.documentElement.dataset.clock`))
	assert.Empty(t, b.Text("#drawing"))
	b.Press("ArrowRight")
	b.Press("ArrowRight")
	assert.Contains(t, b.Text("#drawing"), "synced 2")
	b.Click("#back")
	assert.Equal(t, "Write it down", b.Text("h1"))
	b.Click("#plans :last-child")
	assert.Equal(t, strings.Replace(address, "docs/projector.html", ".build/playground.html#tour=lose-a-write", 1), b.Value(`$("#link").href`))
}

func TestEveryPhaseFitsTheProjectorOnTheSite(t *testing.T) {
	alone := filepath.Join(t.TempDir(), "projector.html")
	require.NoError(t, os.WriteFile(alone, []byte(contents(t, projector)), 0o644))
	for width, height := range map[int]int{1280: 720, 1024: 768} {
		b, _ := project(t, alone, width, height)
		for i, p := range plans(t) {
			b.Click(fmt.Sprintf("#plans :nth-child(%d)", i+1))
			for _, phase := range p.Phases {
				require.Equal(t, phase.Title, b.Text("h1"))
				assert.Equal(t, fmt.Sprint(width, height), b.Value(`document.documentElement.scrollWidth + " " + document.documentElement.scrollHeight`), phase.Title)
				b.Press("ArrowRight")
			}
		}
		assert.Equal(t, "play.html#tour=half-a-transfer", b.Value(`$("#link").getAttribute("href")`))
		b.Prefer("prefers-color-scheme", "dark")
		assert.Equal(t, "rgb(46, 48, 62)", b.Value(`getComputedStyle(document.documentElement).backgroundColor`))
	}
}
