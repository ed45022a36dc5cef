package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/site/puzzle"
	"zeyrho/harness/util/browsertest"
)

var written = sync.OnceValues(func() ([]byte, error) {
	var page bytes.Buffer
	err := puzzle.WritePage(&page, root)
	return page.Bytes(), err
})

// reader has the page of all puzzles open, from a disk.
type reader struct {
	*browsertest.Tab
	t     *testing.T
	page  string
	board string // an expression for the board at which she is
}

func open(t *testing.T, width int) *reader {
	r := &reader{Tab: browsertest.Start(t, width, 900), t: t}
	text, err := written()
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "puzzles.html")
	require.NoError(t, os.WriteFile(file, text, 0o644))
	r.page = "file://" + file
	r.Prefer("prefers-reduced-motion", "reduce") // a replay then jumps to its end
	r.Open(r.page)
	return r
}

// goTo scrolls to a board, and waits until its nodes run.
func (r *reader) goTo(name string) {
	r.board = fmt.Sprintf(`document.querySelector('[data-puzzle=%q]').shadowRoot`, name)
	r.Value(r.board + `.host.scrollIntoView()`)
	r.Await(`!` + r.find(".board") + `.inert`)
}

func (r *reader) find(selector string) string {
	return fmt.Sprintf(`%s.querySelector(%q)`, r.board, selector)
}

func (r *reader) text(selector string) string { return r.Value(r.find(selector) + `.innerText`) }

// click clicks with the mouse, so whatever covers the button gets the click instead.
func (r *reader) click(selector string) {
	r.t.Helper()
	var x, y float64
	_, err := fmt.Sscan(r.Value(fmt.Sprintf(`{ const e = %s; e.scrollIntoView({block: "nearest"});
		const r = e.getBoundingClientRect(); [r.x + r.width / 2, r.y + r.height / 2].join(" ") }`, r.find(selector))), &x, &y)
	require.NoError(r.t, err)
	for _, kind := range []string{"mousePressed", "mouseReleased"} {
		r.Call("Input.dispatchMouseEvent", browsertest.Params{"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1})
	}
}

func (r *reader) move(moves ...string) {
	for _, move := range moves {
		r.click(fmt.Sprintf(`[data-move=%q]`, move))
	}
}

func (r *reader) press(keys ...string) {
	for _, key := range keys {
		r.click(fmt.Sprintf(`[data-key=%q]`, key))
	}
}

// places returns where each button of the nodes, the clients and the bar is on its board.
func (r *reader) places() string {
	return r.Value(`{ const top = ` + r.board + `.host.getBoundingClientRect();
		[...` + r.board + `.querySelectorAll(":is(.acts, .controls) button, .inbox")].map(e => e.getBoundingClientRect())
			.map(r => [r.x - top.x, r.y - top.y, r.width, r.height].map(Math.round)).join(" ") }`)
}

// cutOff returns the text of whatever does not fit its box.
func (r *reader) cutOff() string {
	return r.Value(`[...` + r.board + `.querySelectorAll("button, .who, .map, .client, .inbox, .board")]
		.filter(e => e.scrollHeight > e.clientHeight + 1 || e.scrollWidth > e.clientWidth + 1).map(e => e.innerText).join("\n")`)
}

func TestEveryPuzzleCanBeClickedThrough(t *testing.T) {
	all, err := puzzle.All()
	require.NoError(t, err)
	for _, width := range []int{1280, 800, 390} {
		t.Run(fmt.Sprint(width), func(t *testing.T) {
			r := open(t, width)
			for _, p := range all[:len(all)-1] { // the last cannot be won
				r.goTo(p.Name)
				places := r.places()
				for _, move := range p.Answer {
					assert.NotContains(t, r.text(".status"), p.Won.Says, p.Name)
					r.move(move.Do)
					assert.Equal(t, places, r.places(), "%s: a button has moved after %s", p.Name, move.Do)
					assert.Empty(t, r.cutOff(), "%s, after %s", p.Name, move.Do)
				}
				require.Contains(t, r.text(".status"), "Solved! "+p.Won.Says, p.Name)
				if p.Rule == "" {
					continue
				}
				assert.Contains(t, r.text(".status"), p.Rule)
				r.press("rule")
				assert.Contains(t, r.text(".status"), p.Saved)
				assert.NotEmpty(t, r.text(".differs"), p.Name)
				assert.Equal(t, places, r.places(), "%s: a button has moved with the rule", p.Name)
				assert.Empty(t, r.cutOff(), "%s, with the rule", p.Name)
			}
			assert.Equal(t, "true", r.Value(`document.documentElement.scrollWidth <= innerWidth`))
			r.Open(r.page)
			assert.Equal(t, len(all)-1, strings.Count(r.Text("ol"), "✓"), "the browser remembers")
		})
	}
}

func TestAPuzzleThatWasShownIsNotSolved(t *testing.T) {
	r := open(t, 1280)
	r.goTo("carry")
	r.press("show")
	assert.Contains(t, r.text(".status"), "Move 1 of 2. Let the entry reach n2.")
	r.press("show", "restart")
	r.move("deliver n1 n2 AppendEntries", "deliver n2 n1 reply to AppendEntries")
	assert.Contains(t, r.text(".status"), "doesn't count as solved")
	assert.NotContains(t, r.Text("ol"), "✓")
}

func TestADeadEndOffersUndoAndAnotherHarmIsNamed(t *testing.T) {
	r := open(t, 1280)
	r.goTo("figure-8")
	r.move("start n3", "timeout n1", "deliver")
	assert.Contains(t, r.text(".status"), "You can't win from here.")
	r.press("leave")
	assert.NotContains(t, r.text(".status"), "can't win")

	r.goTo("log-matching")
	r.move("timeout n2", "deliver")
	assert.Regexp(t, "You caused this: n3 gave the seat to Alice, and n1 has given it to Bob.*go on", r.text(".status"))
}

func TestTheKeyboardIsEnough(t *testing.T) {
	r := open(t, 1280)
	r.goTo("carry")
	r.Value(`[...document.querySelectorAll("ol a")].at(-1).focus()`)
	for _, key := range []string{"Tab", "Enter", "Space"} { // a reply takes the place of its message, and keeps the focus
		r.Press(key)
	}
	assert.Contains(t, r.text("[role=status]"), "Alice hears “ok”")
	assert.Contains(t, r.text(".status"), "Solved!")
}

func TestALinkCarriesMovesButSolvesNothing(t *testing.T) {
	r := open(t, 1280)
	r.goTo("commit-beyond")
	r.press("show", "show", "link")
	link, narrative := r.Value(`location.href`), r.text(".narrative")

	r.Open(link)
	r.Await(r.find(".step"))
	assert.Equal(t, narrative, r.text(".narrative"))
	assert.NotContains(t, r.Text("ol"), "✓")
	r.press("rule", "restart", "rule")
	assert.Contains(t, r.text(".status"), "These moves win.", "a detour through the rule doesn't make them hers")
	r.press("undo", "undo", "undo", "undo")
	assert.Equal(t, "1", r.Value(r.board+`.querySelectorAll(".step").length`), "Undo goes back through a link's moves")

	r.Open(link + "&rule=back")
	r.Await(r.find(".differs"))
}

// Readers keep their links, and their browsers keep their marks.
func TestASavedLinkAndASavedMarkStillWork(t *testing.T) {
	const link = "#puzzle=up-to-date&moves=cut+n3%2CAlice%3A+put+seat+Alice+if+absent+at+n1%2Cdeliver+n1+n2+AppendEntries" +
		"%2Cdeliver+n2+n1+reply+to+AppendEntries%2Ckill+n1%2Cheal+n3%2Ctimeout+n3%2Cdeliver&rule=back"
	r := open(t, 1280)
	r.Value(`localStorage.setItem("zeyrho-puzzle-up-to-date", "solved")`)
	r.Open(r.page + link)
	r.goTo("up-to-date")
	r.Await(`!` + r.find(".quiet"))
	assert.Contains(t, r.text(".differs"), "no vote")
	assert.Contains(t, r.Text("ol"), "Elect the wrong node ✓")
}

func TestADamagedOrHugeLinkIsRefusedAsText(t *testing.T) {
	const markup = `<img src=x onerror="document.title='hurt'">`
	r := open(t, 390)
	for address, refusal := range map[string]string{
		"carry&moves=" + url.QueryEscape(markup):                  "Move 1, “" + markup + "”, is not possible",
		url.QueryEscape(markup):                                   "no puzzle “" + markup,
		"carry&moves=deliver+n1+n2+Append":                        "This link is damaged",
		"carry&moves=%E0%A4%A":                                    "This link is damaged",
		"carry&moves=" + strings.Repeat("x,", 200):                "at most 100 moves",
		"carry&moves=" + strings.Repeat("kill+n1,start+n1,", 5e4): "This link is too long",
	} {
		r.Open(r.page + "#puzzle=" + address)
		r.goTo("carry")
		r.Await(`!` + r.find(".quiet"))
		assert.Contains(t, r.text(".status"), refusal)
		assert.Equal(t, "true", r.Value(r.find("img, .step")+` === null`))
		r.move("deliver n1 n2 AppendEntries")
		assert.Contains(t, r.text(".narrative"), "take entry 1", "the board still works")
	}
}

func TestTheDownloadIsSmall(t *testing.T) {
	page, err := written()
	require.NoError(t, err)
	var packed bytes.Buffer
	z, err := gzip.NewWriterLevel(&packed, gzip.BestCompression) // unlike gzip's, Go 1.27's default level hardly compresses Base64
	require.NoError(t, err)
	_, err = z.Write(page)
	require.NoError(t, err)
	require.NoError(t, z.Close())
	assert.LessOrEqual(t, packed.Len(), 1_500_000)
}
