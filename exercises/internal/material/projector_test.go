package material

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/browsertest"
)

// choose clicks on the nth plan, counting from 1.
func choose(b *browsertest.Tab, n int) {
	if b.Text("#plans") == "" {
		b.Click("#choose")
	}
	b.Click(fmt.Sprintf("#plans :nth-child(%d)", n))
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
	shown := func() string { return b.Text("h1, #clock") + "\n" + b.Text("#status") }
	pass := func(minutes int) { b.Value(fmt.Sprintf(`place().since -= %d * minute; act(() => {})`, minutes)) }
	assert.Equal(t, "Failover", b.Text("#plans [aria-pressed=true]"))
	choose(b, 3)
	b.Press("ArrowLeft")
	assert.Equal(t, "Kill a store\n10:00\n", shown())
	for range 4 {
		b.Click("#next")
	}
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
	choose(b, 6)
	b.Open(address)
	choose(b, 3)
	assert.Equal(t, paused, shown(), "a look at another plan costs nothing")

	b.Press("Space")
	pass(30)
	assert.Equal(t, "Find the red cell\n0:00\nTime is up. Finish your thought.", shown())
	b.Click("#more")
	assert.Regexp(t, `^\n(1:00|0:\d\d)$`, b.Text("#clock, #status"))
	b.Press("ArrowRight")
	assert.Equal(t, "running", b.Value(`document.documentElement.dataset.clock`))
	assert.Empty(t, b.Text("#drawing"))
	for range 7 {
		b.Press("ArrowRight")
	}
	assert.Contains(t, b.Text("#drawing"), "synced 2")
	for range 3 {
		b.Click("#back")
	}
	assert.Equal(t, "Write it down", b.Text("h1"))
	choose(b, 6)
	assert.Equal(t, strings.Replace(address, "docs/projector.html", ".build/playground.html#tour=lose-a-write", 1), b.Value(`$("#link").href`))
}

func TestTheSlidesOfAPhaseShareItsClock(t *testing.T) {
	b, address := project(t, projector, 1280, 720)
	shown := func() string { return b.Text("h1, #slide, #clock") }
	b.Click("#more")
	b.Press("ArrowRight")
	assert.Equal(t, "Three disks\nslide 2 of 3\n10:00", shown())
	b.Open(address)
	assert.Equal(t, "Three disks\nslide 2 of 3\n10:00", shown(), "after a reload")
	b.Press("ArrowRight")
	b.Press("ArrowRight")
	assert.Equal(t, "Lose a write\nslide 1 of 4\n13:00", shown())
	assert.Equal(t, "Predict: chapter 05, question 1", b.Text("#source"))
	b.Press("ArrowLeft")
	assert.Equal(t, "Three disks\nslide 3 of 3\n10:00", shown(), "one slide too many costs nothing")
	assert.Empty(t, b.Text("#plans"))
	b.Press("Home")
	assert.Equal(t, "Three disks\nslide 1 of 3\n9:00", shown())
	assert.Contains(t, b.Text("#plans"), "Day 2")
}

func TestASlideSaysWhereToTypeEachCommand(t *testing.T) {
	b, _ := project(t, projector, 1280, 720)
	b.Press("ArrowRight")
	assert.Equal(t, "$ make fresh-5\nor: ./zeyrho fresh-5\n> put show Hamlet\n> status", b.Text("#terminal span"))
	b.Press("ArrowRight")
	assert.Contains(t, b.Text("#terminal .reply"), "ok, version")
	assert.Empty(t, b.Text("body > :not(header, main, footer)"), "everything is in a landmark")
}

func TestEverySlideFitsTheProjectorOnTheSite(t *testing.T) {
	site := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(site, "assets"), os.DirFS(repository+"/docs/assets")))
	page := filepath.Join(site, "projector.html")
	require.NoError(t, os.WriteFile(page, []byte(contents(t, projector)), 0o644))
	for width, height := range map[int]int{1280: 720, 1024: 768} {
		b, _ := project(t, page, width, height)
		for i, p := range plans(t) {
			choose(b, i+1)
			for _, phase := range p.Phases {
				for _, s := range phase.Slides {
					require.Equal(t, phase.Title, b.Text("h1"))
					assert.Equal(t, s.Predict != "" || s.Rules != "" || s.Round > 0, b.Text("#question") != "", phase.Title)
					if s.Picture != "" {
						assert.Equal(t, "true", b.Value(`$("#picture img").decode().then(() => $("#picture img").height > 350)`), s.Picture)
					}
					assert.Equal(t, fmt.Sprint(width, height), b.Value(`document.documentElement.scrollWidth + " " + document.documentElement.scrollHeight`), phase.Title)
					b.Press("ArrowRight")
				}
			}
		}
		choose(b, 1)
		assert.Equal(t, "play.html#tour=challenge", b.Value(`$("#link").getAttribute("href")`))
		b.Prefer("prefers-color-scheme", "dark")
		assert.Equal(t, "rgb(46, 48, 62)", b.Value(`getComputedStyle(document.documentElement).backgroundColor`))
	}
}
