package screenshots

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/site/playground"
	"zeyrho/harness/site/puzzle"
	"zeyrho/harness/util/browsertest"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

// start starts a browser in the light scheme. With reduced motion, a tour jumps to the result of a click.
func start(t *testing.T, width, height int) *browsertest.Tab {
	b := browsertest.Start(t, width, height)
	b.Call("Emulation.setEmulatedMedia", browsertest.Params{"features": []browsertest.Params{
		{"name": "prefers-color-scheme", "value": "light"},
		{"name": "prefers-reduced-motion", "value": "reduce"},
	}})
	b.Call("Emulation.setScrollbarsHidden", browsertest.Params{"hidden": true})
	return b
}

// screenshot returns a PNG of an element.
func screenshot(t *testing.T, b *browsertest.Tab, selector string) []byte {
	b.Value(`new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)))`)
	box := b.Value(fmt.Sprintf(`{ const r = document.querySelector(%q).getBoundingClientRect();
		JSON.stringify({ x: r.x + scrollX, y: r.y + scrollY, width: r.width, height: Math.ceil(r.bottom) - Math.floor(r.y), scale: 1 }) }`, selector))
	data, _ := b.Call("Page.captureScreenshot", browsertest.Params{"clip": json.RawMessage(box)})["data"].(string)
	png, err := base64.StdEncoding.DecodeString(data)
	require.NoError(t, err)
	return png
}

func TestThePlaygroundsPictures(t *testing.T) {
	if !slow.Full() {
		t.Skip("compiles the nodes for the browser: FULL=1")
	}
	var page bytes.Buffer
	require.NoError(t, playground.Write(&page))
	file := filepath.Join(t.TempDir(), "playground.html")
	require.NoError(t, os.WriteFile(file, page.Bytes(), 0o644))

	b := start(t, 1100, 900)
	for _, p := range []struct {
		name, tour string
		clicks     int
		verdict    string
	}{
		{"split.png", "one-click-two-fates", 3, `^x=1 is lost.*\n.*nothing is lost`},
		{"playground.png", "lose-a-write", 4, `^x=2 is lost`},
		{"tour-the-coordinator-dies.png", "the-coordinator-dies", 4, `may have happened`},
	} {
		b.Open("file://" + file + "#embed&tour=" + p.tour)
		b.Await(`document.documentElement.dataset.ready`)
		for range p.clicks {
			b.Click("#go")
			b.Await(`!playing`)
		}
		require.Regexp(t, p.verdict, b.Text(".verdict"), "the pages describe %s like this", p.name)
		words := b.Text(".which button, .which > span, .verdict, .net text, .narrative li")
		if *retake {
			save(t, p.name, screenshot(t, b, "#editions"), words)
		}
		assertFresh(t, p.name, words)
	}
}

func TestThePuzzlesPicture(t *testing.T) {
	if !slow.Full() {
		t.Skip("compiles the nodes for the browser: FULL=1")
	}
	var page bytes.Buffer
	require.NoError(t, puzzle.WritePage(&page, root))
	file := filepath.Join(t.TempDir(), "puzzles.html")
	require.NoError(t, os.WriteFile(file, page.Bytes(), 0o644))

	const (
		name  = "puzzle.png"
		place = `[data-puzzle="up-to-date"]`
		board = `document.querySelector('` + place + `').shadowRoot`
		moves = "cut n3,Alice: put seat Alice if absent at n1,deliver,kill n1,heal n3,timeout n3"
	)
	b := start(t, 1160, 900)
	b.Open("file://" + file + "#puzzle=up-to-date&moves=" + url.QueryEscape(moves))
	b.Await(board + `.querySelector(".letter.request")`)
	words := b.Value(board + `.querySelector(".board").innerText`)
	if *retake {
		save(t, name, screenshot(t, b, place), words)
	}
	assertFresh(t, name, words)
}

// labels are the words of a run's page that don't depend on what else happened in the run.
const labels = "h1, .question, .violation .reason, #tools button[id], #detail h2, #detail .bad, #legend span"

// spy collects the labels of the two votes, which are drawn on a canvas.
const spy = `window.votes = new Set();
	const { fillText } = CanvasRenderingContext2D.prototype;
	CanvasRenderingContext2D.prototype.fillText = function (text, ...at) {
		if (/. vote granted/.test(text)) votes.add(text);
		fillText.call(this, text, ...at);
	};`

var pageLine = regexp.MustCompile(`Page: +(\S+)`)

// A stray election can tell the story differently, so the words may come from three runs. Each must be red.
func TestThePageOfAFailedRun(t *testing.T) {
	const name, attempts = "failed-run.png", 3
	if !slow.Full() {
		t.Skip("runs the judge: FULL=1")
	}
	s := newStore(t, "7")
	s.edit("election.go", "nil, term, votedFor)", "nil, term, 0)")
	var said string
	for range attempts {
		verdict, _ := s.make("judge-7", "ONLY=forgotten-vote")
		require.Contains(t, verdict, "votes for")
		page, err := filepath.Abs(filepath.Join(root, pageLine.FindStringSubmatch(verdict)[1]))
		require.NoError(t, err)
		b := start(t, 1200, 840)
		b.Call("Page.enable", browsertest.Params{})
		b.Call("Page.addScriptToEvaluateOnNewDocument", browsertest.Params{"source": spy})
		b.Open("file://" + page)
		b.Await(`document.querySelector("#narrative .seen-now")`)
		votes := b.Value(`[...votes].join("\n")`) + "\n"
		if *retake {
			save(t, name, screenshot(t, b, "body"), votes+b.Text(labels+", #narrative .seen-now"))
		}
		said += votes + b.Text(labels+", #narrative li") + "\n"
		if len(stale(testdir.Text(t, wordsPath(name)), said)) == 0 {
			return
		}
	}
	assertFresh(t, name, said)
}
