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
		Slides          []slide
	}
}

// slide is what the projector shows at one time.
type slide struct {
	Type    []string // commands
	Predict string   // a chapter and the number of its question
	Picture string   // a file in docs/assets, without .svg
}

func (p plan) slides() (all []slide) {
	for _, phase := range p.Phases {
		all = append(all, phase.Slides...)
	}
	return all
}

func plans(t *testing.T) (all []plan) {
	require.NoError(t, json.Unmarshal([]byte(matches(t, `(?s)id="data">(.*?)</script>`, contents(t, projector))[0]), &all))
	return all
}

// table returns a plan's table in the workshop's page.
func (p plan) table(t *testing.T) string {
	return matches(t, `<!-- plan: `+p.Name+` -->\s+((?:\|.*\n)+)`, contents(t, workshop))[0]
}

// failoverCommands returns what the projector has a class with Go type in the plan on failover.
func failoverCommands(t *testing.T) (lines []string) {
	failover := plans(t)[0]
	require.Equal(t, "Failover", failover.Name)
	for _, phase := range failover.Phases {
		if phase.Title == "Act out an election" { // its slide holds the rules
			continue
		}
		for _, s := range phase.Slides {
			lines = append(lines, s.Type...)
		}
	}
	return slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "or: ") })
}

// harness/listings types the page's commands into the real programs and compares the answers.
func TestTheProjectorHasTheCommandsOfTheFailoverPlan(t *testing.T) {
	section := matches(t, `(?s)<!-- plan: Failover -->(.*?)\n## `, contents(t, workshop))[0]
	assert.Equal(t, matches(t, "(?m)^(?:```sh\n|> )(.*)", section), failoverCommands(t))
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
					links = append(links, fmt.Sprintf("[chapter %s, question %s](%s.md#predict)", chapter[:2], n, chapter))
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
	assert.ElementsMatch(t, names, matches(t, `<!-- plan: (.*) -->`, contents(t, workshop)))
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
	prose := regexp.MustCompile("(?s)```console.*?```").ReplaceAllString(contents(t, workshop), "")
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
	assert.Equal(t, "Failover", b.Text("#plans [aria-pressed=true]"))
	b.Click("#plans :nth-child(3)")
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
	b.Click("#plans :nth-child(3)")
	assert.Equal(t, paused, shown(), "a look at another plan costs nothing")

	b.Press("Space")
	pass(30)
	assert.Equal(t, "Find the red cell\n0:00\nTime is up. Finish your thought.", shown())
	b.Click("#more")
	assert.Regexp(t, `^(1:00|0:\d\d)\n$`, b.Text("#clock, #status"))
	b.Press("ArrowRight")
	assert.Equal(t, "running", b.Value(`document.documentElement.dataset.clock`))
	assert.Empty(t, b.Text("#drawing"))
	for range 5 {
		b.Press("ArrowRight")
	}
	assert.Contains(t, b.Text("#drawing"), "synced 2")
	b.Click("#back")
	b.Click("#back")
	assert.Equal(t, "Write it down", b.Text("h1"))
	b.Click("#plans :last-child")
	assert.Equal(t, strings.Replace(address, "docs/projector.html", ".build/playground.html#tour=lose-a-write", 1), b.Value(`$("#link").href`))
}

func TestTheSlidesOfAPhaseShareItsClock(t *testing.T) {
	b, address := project(t, projector, 1280, 720)
	shown := func() string { return b.Text("h1, #slide, #clock") }
	b.Click("#more")
	b.Press("ArrowRight")
	assert.Equal(t, "Three disks\nslide 2 of 2\n10:00", shown())
	b.Open(address)
	assert.Equal(t, "Three disks\nslide 2 of 2\n10:00", shown(), "after a reload")
	b.Press("ArrowRight")
	assert.Equal(t, "Lose a write\nslide 1 of 3\n12:00", shown())
	assert.Equal(t, "Predict: chapter 05, question 1", b.Text("#source"))
	b.Press("ArrowLeft")
	assert.Equal(t, "Three disks\nslide 2 of 2\n9:00", shown())
}

func TestEverySlideFitsTheProjectorOnTheSite(t *testing.T) {
	site := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(site, "assets"), os.DirFS(repository+"/docs/assets")))
	page := filepath.Join(site, "projector.html")
	require.NoError(t, os.WriteFile(page, []byte(contents(t, projector)), 0o644))
	for width, height := range map[int]int{1280: 720, 1024: 768} {
		b, _ := project(t, page, width, height)
		for i, p := range plans(t) {
			b.Click(fmt.Sprintf("#plans :nth-child(%d)", i+1))
			for _, phase := range p.Phases {
				for _, s := range phase.Slides {
					require.Equal(t, phase.Title, b.Text("h1"))
					assert.Equal(t, s.Predict != "", b.Text("#question") != "", phase.Title)
					if s.Picture != "" {
						assert.Equal(t, "true", b.Value(`$("#picture img").decode().then(() => $("#picture img").checkVisibility())`), s.Picture)
					}
					assert.Equal(t, fmt.Sprint(width, height), b.Value(`document.documentElement.scrollWidth + " " + document.documentElement.scrollHeight`), phase.Title)
					b.Press("ArrowRight")
				}
			}
		}
		b.Click("#plans :first-child")
		assert.Equal(t, "play.html#tour=challenge", b.Value(`$("#link").getAttribute("href")`))
		b.Prefer("prefers-color-scheme", "dark")
		assert.Equal(t, "rgb(46, 48, 62)", b.Value(`getComputedStyle(document.documentElement).backgroundColor`))
	}
}
