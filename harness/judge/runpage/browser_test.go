package runpage_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/runpage"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/browsertest"
)

// spy collects the text that the page draws on its canvases.
const spy = `window.drawn = [];
	const { fillText } = CanvasRenderingContext2D.prototype;
	CanvasRenderingContext2D.prototype.fillText = function (...args) { drawn.push(args[0]); fillText.apply(this, args); };`

// show opens the page of a history and waits until it is drawn.
func show(t *testing.T, b *browsertest.Tab, h *history.History, findings []check.Finding, address string) {
	var text strings.Builder
	require.NoError(t, runpage.Write(&text, h, findings, runpage.Options{
		Back: runpage.Link{Text: "Step 05: replication", URL: "page.html?back"},
		Next: runpage.Link{Text: "lost-reply-and-kill × step 05", URL: "page.html?next"},
	}))
	file := filepath.Join(t.TempDir(), "page.html")
	require.NoError(t, os.WriteFile(file, []byte(strings.Replace(text.String(), "<body>", "<body><script>"+spy+"</script>", 1)), 0o644))
	b.Open("file://" + file + "#" + address)
	b.Await(`document.querySelector("#text").textContent`)
}

// staleRead is a run of real processes whose nodes were measured only before and after the faults.
func staleRead(t *testing.T) (*history.History, []check.Finding) {
	h, err := cmdline.ReadHistory("../../../docs/runs/05-follower-reads.jsonl.gz")
	require.NoError(t, err)
	write := slices.IndexFunc(h.Ops, func(op history.Op) bool { return op.Kind == history.Put && op.Phase == "faults" && op.Version > 0 })
	return &h, []check.Finding{{Checker: "c", Verdict: check.Violation, Reason: "a stale read", Ops: []int{h.Ops[write].ID}}}
}

func TestABrowserDrawsThePage(t *testing.T) {
	b := browsertest.Start(t, 1280, 800)
	h, findings := lostWrite(t)
	show(t, b, h, findings, "op=99&search=append+52")
	assert.Contains(t, b.Text("#legend span"), "write, done")
	assert.Contains(t, b.Text("#kinds [aria-pressed='true']"), "append")
	assert.Regexp(t, `(?s)^Pinned.*How far entry 52 got.*n1 cut it from its log.*n2 has a different entry 52`, b.Text("#detail"))
	assert.Contains(t, b.Text("#hits"), " hits")
	assert.NotRegexp(t, `\?|not measured`, b.Text("#detail")+b.Value(`drawn.filter(s => /^\?$|measured/.test(s))`), "the simulator records every change")
	assert.NotContains(t, b.Text("#legend"), "not measured")
}

func TestWhatWasNotMeasuredIsAQuestionMark(t *testing.T) {
	b := browsertest.Start(t, 1280, 800)
	h, findings := staleRead(t)
	show(t, b, h, findings, "")
	assert.Contains(t, b.Value(`drawn.join(" ")`), "n1 written ? synced ? committed ? applied ? n2 written ?")
	assert.Contains(t, b.Value(`drawn.join(" ")`), "? not measured")
	assert.Contains(t, b.Text("#legend"), "? not measured")
	assert.Equal(t, 1, strings.Count(b.Text("#narrative li"), "n1 leader in term"), "measuring again is not a change of role")
	b.Click("button.op")
	b.Await(`document.querySelector("#detail table")`)
	assert.Contains(t, b.Text("#detail tr"), "n1????\nn2????\nn3????")
	assert.NotRegexp(t, `\d\.\d{5}`, b.Text("header, #findings, aside"))

	show(t, b, h, findings, "from=1160000000&until=1170000000")
	assert.Contains(t, b.Value(`drawn.join(" ")`), "n1 leader 1.n1 written 144 synced 144", "what was measured is shown")
	show(t, b, h, findings, "from=0&until=1000000")
	assert.Contains(t, b.Value(`drawn.join(" ")`), "n1 written ?", "before the first sample")
}

func TestABlamedDeleteIsNamedOnce(t *testing.T) {
	b := browsertest.Start(t, 1280, 800)
	h := &history.History{Ops: []history.Op{{Phase: "faults", Kind: history.Delete, Key: "k", Call: 1e6, Return: 2e6, Outcome: history.OK, Status: history.Done, Version: 1}}}
	show(t, b, h, []check.Finding{{Checker: "c", Verdict: check.Violation, Ops: []int{0}}}, "")
	assert.Contains(t, b.Value(`drawn.join("|")`), "|delete k: ok|")
}

func TestThePageWorksOnAPhoneInTheDarkAndByKeyboard(t *testing.T) {
	b := browsertest.Start(t, 390, 800)
	b.Prefer("prefers-color-scheme", "dark")
	h, findings := staleRead(t)
	show(t, b, h, findings, "")
	assert.Equal(t, "rgb(46, 48, 62)", b.Value(`getComputedStyle(document.documentElement).backgroundColor`))
	assert.Equal(t, "0", b.Value(`document.documentElement.scrollWidth - document.documentElement.clientWidth`))
	assert.Equal(t, "0", b.Value(`{ const e = document.querySelector("#scroll"); e.scrollHeight - e.clientHeight }`), "only the page scrolls")
	b.Press("ArrowDown")
	b.Await(`scrollY > 0`)
	b.Press("Tab")
	assert.Equal(t, "← Step 05: replication", b.Text(":focus"))
	b.Press("Tab")
	assert.Equal(t, "page.html?next", b.Value(`document.activeElement.getAttribute("href")`))
}
