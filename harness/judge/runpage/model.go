package runpage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// model is a history arranged for drawing.
//
// Invariants:
//   - ops and events are sorted by when they began.
//   - nodes has every node that did or suffered something, n2 before n10.
//   - blamed holds the operations named by findings that did not pass, in the order of ops. Their numbers count from 1.
type model struct {
	header  history.Header
	ops     []history.Op
	events  []history.Event
	nodes   []string
	found   []check.Finding
	verdict *verdict        // nil unless the judge has given one
	steps   []history.Event // see pickSteps
	failed  *history.Event  // see failedLine
	blamed  []history.Op
	bands   []band
	end     int64 // the last instant
	places  int   // decimals of the instants in the findings and the narrative
}

// band is something that lasts: on a node or on the link from Node to To.
type band struct {
	Node  string `json:"node"`
	To    string `json:"to,omitempty"`
	At    int64  `json:"at"`
	Until int64  `json:"until"`
	Text  string `json:"text"`
	Look  string `json:"look"` // how it is drawn: down, paused, slow, cut or fault
}

func newModel(h *history.History, findings []check.Finding) *model {
	m := &model{header: h.Header, verdict: verdictOf(h.Events), failed: failedLine(h.Events), nodes: nodesOf(h)}
	m.found = m.verdict.worthShowing(findings)
	m.ops = slices.SortedStableFunc(slices.Values(h.Ops), func(a, b history.Op) int {
		return cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.ID, b.ID))
	})
	m.events = slices.Clone(h.Events)
	if m.yours() {
		m.events = slices.DeleteFunc(m.events, m.distracts)
		rafttrace.AlignLinkFaults(m.events)
		m.nodes = yourNodes(h)
	}
	slices.SortStableFunc(m.events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	for _, op := range m.ops {
		m.end = max(m.end, op.Call, op.Return)
	}
	for _, e := range m.events {
		m.end = max(m.end, e.At)
		if e.Kind == history.Message {
			m.end = max(m.end, e.Until)
		}
	}
	if m.yours() {
		m.steps = m.pickSteps()
		m.found = slices.DeleteFunc(slices.Clone(m.found), m.predatesNarrative)
	}
	for i, e := range m.events {
		m.events[i] = m.shown(e)
	}
	m.blamed = m.blamedOps()
	m.places = m.precision()
	m.bands = bandsOf(m.events, m.end)
	return m
}

// shown returns e as the timeline and its narrative show it.
func (m *model) shown(e history.Event) history.Event {
	switch {
	case m.hasFailed(e):
		e = history.Event{At: e.At, Kind: history.Broken, Node: describe.Who(e), Text: e.Text, Code: e.Code}
	case isNarrative(e): // a script's request is not a message between nodes
		e = history.Event{At: e.At, Kind: history.Note, Node: describe.Who(e), Text: e.Text, Code: e.Code}
	case m.yours() && e.Kind == history.Fault && e.To != "" && e.Until == 0: // the link was never repaired
		e.Until = m.end
	}
	if e.Kind != history.Print {
		e.Text = rounded(e.Text)
	}
	return e
}

// precision returns enough decimals to tell the blamed operations apart, and the other lines of
// the narrative down to a millisecond. Below that, the order of the lines is enough.
func (m *model) precision() int {
	var events []int64
	for _, e := range m.events {
		if !e.Frequent() || e.Kind == history.Position {
			events = append(events, e.At)
		}
	}
	blamed := slicesx.Map(m.blamed, told)
	return placesFor(blamed, placesFor(append(events, blamed...), 1, 3), 9)
}

// about lists the kinds of event whose Node is not a node of the run.
var about = []string{history.Phase, history.Seen, history.Broken, history.Trouble, history.Sample}

func nodesOf(h *history.History) []string {
	seen := map[string]bool{}
	for _, e := range h.Events {
		standstill := e.Kind == history.Note && e.Node == check.Liveness // it is about all nodes
		if !slices.Contains(about, e.Kind) && !standstill {
			seen[e.Node], seen[e.To] = true, true
		}
	}
	for _, op := range h.Ops {
		seen[op.Node] = true
	}
	delete(seen, "")
	return slices.SortedFunc(maps.Keys(seen), compareNames)
}

// compareNames puts n2 before n10.
func compareNames(a, b string) int {
	word := func(s string) (string, int) {
		head := strings.TrimRight(s, "0123456789")
		n, _ := strconv.Atoi(s[len(head):])
		return head, n
	}
	wa, na := word(a)
	wb, nb := word(b)
	return cmp.Or(cmp.Compare(wa, wb), cmp.Compare(na, nb), cmp.Compare(a, b))
}

// blamedOps returns the operations that show what is wrong, in the order in which
// they began. If the verdict names operations, those are the only ones.
func (m *model) blamedOps() []history.Op {
	found := m.found
	if i := slices.IndexFunc(found, m.verdict.restsOn); i >= 0 && len(found[i].Ops) > 0 {
		found = found[i : i+1]
	}
	named := map[int]bool{}
	for _, f := range found {
		for _, id := range f.Ops {
			named[id] = f.Verdict != check.Pass || named[id]
		}
	}
	return slicesx.Filter(m.ops, func(op history.Op) bool { return named[op.ID] })
}

// mostOps bounds how many operations of a finding are listed.
const mostOps = 9

// findings returns the findings that have something to say, worst first. A broken rule comes before
// its consequences.
func (m *model) findings() (out []finding) {
	found := slices.Clone(m.found)
	if i := slices.IndexFunc(found, func(f check.Finding) bool { return f.Checker == raftwatch.Checker }); i > 0 {
		found = slices.Concat(found[i:i+1], found[:i], found[i+1:])
	}
	for _, v := range []check.Verdict{check.Violation, check.Inconclusive, check.Pass} {
		for _, f := range found {
			if f.Verdict == v && (v != check.Pass || f.Reason != "") {
				one := m.finding(f)
				one.Big = m.verdict == nil && (len(out) == 0 || v == check.Violation && out[0].Checker != raftwatch.Checker)
				out = append(out, one)
			}
		}
	}
	return out
}

func (m *model) finding(f check.Finding) finding {
	f.Reason = unpadded(rounded(f.Reason))
	one := finding{Finding: f}
	for i, op := range m.blamed {
		switch {
		case !slices.Contains(f.Ops, op.ID):
		case len(one.Ops) == mostOps:
			one.Rest++
		default:
			one.Ops = append(one.Ops, shownOp{i + 1, op.ID, clock(told(op), m.places), fmt.Sprintf("client %d: %s", op.Client, opInWords(op))})
		}
	}
	return one
}

// told returns when a client got its answer or, if it got none, when it asked.
func told(op history.Op) int64 { return max(op.Call, op.Return) }

// bandsOf finds the faults that last. A node that has exited is down until it starts again.
func bandsOf(events []history.Event, end int64) (bands []band) {
	for _, e := range events {
		if e.Kind == history.Fault && e.Until > e.At && e.Node != "" {
			bands = append(bands, band{e.Node, e.To, e.At, min(e.Until, end), describe.Fault(e.Text), look(e)})
		}
	}
	faults := len(bands)
	for i, e := range events {
		forGood := e.Kind == history.Fault && e.Until == 0 && e.Text == describe.DiskGone
		if e.Kind != history.Exit && !forGood || e.Node == "" {
			continue
		}
		down := band{e.Node, "", e.At, end, describe.Fault(e.Text), "down"}
		restarts := func(later history.Event) bool { return later.Kind == history.Start && later.Node == e.Node }
		if n := slices.IndexFunc(events[i:], restarts); n >= 0 {
			down.Until = events[i+n].At
		}
		same := func(b band) bool { return b.Node == e.Node && b.Look == "down" && b.At <= e.At && e.At < b.Until }
		if !slices.ContainsFunc(bands[:faults], same) {
			bands = append(bands, down)
		}
	}
	return bands
}

// looks maps the start of a fault's text to the way it is drawn.
var looks = []struct {
	look  string
	words []string
}{
	{"down", []string{"kill", "power", "crash", "gone", describe.DiskGone, "down", "exit", "stopped for good"}},
	{"paused", []string{"pause", "stop", "freeze", "frozen"}},
	{"slow", []string{"slow", "delay", "late", "disk", "fsync", "sync"}},
	{"cut", []string{"cut", "partition", "split", "drop", "loss", "lose", "one-way", "isolat", "unplug"}},
}

func look(e history.Event) string {
	text := strings.ToLower(e.Text)
	for _, l := range looks {
		if l.look == "cut" && e.To != "" && !strings.Contains(text, "slow") {
			return "cut"
		}
		for _, w := range l.words {
			if strings.HasPrefix(text, w) {
				return l.look
			}
		}
	}
	return "fault"
}

// counts sums up the run: its length, its operations and its messages.
func (m *model) counts() string {
	n := map[string]int{}
	for _, e := range m.events {
		n[e.Kind]++
		if e.Kind == history.Message && e.Until == 0 {
			n["lost"]++
		}
	}
	for _, op := range m.ops {
		n[string(op.Outcome)]++
	}
	parts := []string{rounded(time.Duration(m.end).String())}
	if m.header.World == "sim" {
		parts[0] += " of virtual time"
	}
	if len(m.ops) > 0 {
		parts = append(parts, fmt.Sprintf("%d operations (%d ok, %d refused, %d unknown)", len(m.ops), n["ok"], n["fail"], n["unknown"]))
	}
	if n[history.Message] > 0 {
		parts = append(parts, fmt.Sprintf("%d messages, %d of them lost", n[history.Message], n["lost"]))
	}
	return strings.Join(parts, " · ")
}
