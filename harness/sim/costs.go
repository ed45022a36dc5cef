package sim

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
)

// The scenarios of this file ask what something costs.

var costScenarios = []Scenario{
	{
		Name:     "months-of-writes",
		Question: "The same keys are written over and over: is what a node keeps, and reads when it starts, bounded by what is in the store?",
		Broken:   map[string]string{"05": "cost"}, Fixed: map[string]string{"05": "06"},
		Why:    "The log is kept and replayed whole, for ever.",
		Judges: append(without("gap"), "cost"), Needs: []string{"restarts"},
		draw: (*draft).months,
	},
	{
		Name:     "late-joiner",
		Question: "A node joins that is new, or was away, while writes go on: what does it have to be sent?",
		Broken:   map[string]string{"05": "cost"}, Fixed: map[string]string{"05": "06"},
		Why:    "It gets there. But it is sent every entry that was ever written, however little of it is still in the store.",
		Judges: append(without(), "cost"), Needs: []string{"join"},
		draw: (*draft).lateJoiner,
	},
	{
		Name:     "broken-transfer",
		Question: "A node is sent a snapshot, and everything that may interrupt that does: does it come to hold the same as the others?",
		Judges:   everything, Needs: []string{"join", "snapshots fetched", "snapshots made", "kill", "power"},
		columns: Columns()[1:],
		draw:    (*draft).brokenTransfer,
	},
	{
		Name:     "overload",
		Question: "Five times as much is asked as can be done, and clients ask again: how much gets done, then and afterwards?",
		Judges:   append(without(), "goodput", "bounds"), Needs: []string{"refused"},
		draw: (*draft).overload,
	},
}

// find notes what the world itself has to say about a promise.
func (w *world) find(checker string, ok bool, format string, args ...any) {
	f := check.Finding{Checker: checker, Verdict: check.Pass}
	if !ok {
		f.Verdict, f.Reason = check.Violation, fmt.Sprintf(format, args...)
	}
	w.findings = append(w.findings, f)
}

// arrivals asks, while clients still write, whether those who have joined hold by
// now what the others held when they came. It is no art to get there when nobody
// writes any more.
func (w *world) arrivals() {
	for _, h := range w.hosts {
		if h.joining && !h.gone {
			w.find("liveness", false, "%v has joined, and while others write it does not get as far as they were when it came, at %d; it is at %d", h.id, h.goal, w.guard.of(h).applied)
			return
		}
	}
}

// mostSnapshots is how many a process may need before the log takes over: one, and
// some more if much is lost on the way.
const mostSnapshots = 4

// costs compares what was kept, read and sent with what is in the store. What may
// be in memory on its way to a snapshot is allowed for.
func (w *world) costs() {
	w.resent()
	l := w.leader()
	if l == nil {
		return
	}
	live := 0
	for it := range items(l.process.Machine) {
		live += len(it.Key) + len(it.Value) + 32
	}
	bound := 6*live + 6*int(w.plan.Snapshot) + 4*int(w.plan.Segment)
	for _, h := range slices.Backward(w.hosts) { // who came last, first
		if h.fetched > mostSnapshots {
			w.find("cost", false, "%v was sent %d snapshots, one after another: each time, what came after it was gone already", h.id, h.fetched)
			return
		}
		for _, c := range []struct {
			n    int
			what string
		}{{h.fed, "was sent %d bytes before it held what the others had when it came"}, {h.disk.Used(), "has %d bytes on its disk"}, {h.replayed, "has read %d bytes when it was started"}} {
			if what := fmt.Sprintf(c.what, c.n); c.n > bound {
				w.find("cost", false, "%v %s, and the store holds %d bytes; %d would be in order", h.id, what, live, bound)
				return
			}
		}
	}
	w.find("cost", true, "")
}

// resent compares what was sent to each node with what it has applied. A lost message may cost
// as much as was under way, once, and not once for every message that came after it.
func (w *world) resent() {
	for _, h := range w.hosts {
		if p := h.process; p != nil && int64(h.shipped) > 3*p.Bytes {
			w.find("resent", false, "%v was sent %d bytes of entries, for a log of %d", h.id, h.shipped, p.Bytes)
			return
		}
	}
	w.find("resent", true, "")
}

// pace asks whether writes took much longer than before while a follower was slow. When
// it is the leader, everybody must wait for it, or for another one.
func (w *world) pace(h *history.History) {
	slow := func(f Fault) bool { return f.Node == follower && (f.Kind == SlowDisk || f.Kind == SlowLink) }
	i := slices.IndexFunc(w.plan.Faults, slow)
	if i < 0 {
		w.find("pace", true, "")
		return
	}
	median := func(from, to time.Duration) time.Duration {
		var took []int64
		for _, op := range h.Ops {
			if op.Outcome == history.OK && op.Kind != history.Get && op.Kind != history.Scan && int64(from) <= op.Call && op.Call < int64(to) {
				took = append(took, op.Return-op.Call)
			}
		}
		slices.Sort(took)
		if len(took) == 0 {
			return 0
		}
		return time.Duration(took[len(took)/2])
	}
	from := w.begun + w.plan.Faults[i].At.time()
	before, since := median(0, from), median(from, from+w.plan.Faults[i].For.time())
	w.find("pace", since <= 3*before, "half of the writes took %v or less, and %v when one follower was slow", before, since)
}

// goodput asks how much was done during the rush, and how long the queue was.
func (w *world) goodput(h *history.History) {
	rate := func(from, to time.Duration) float64 {
		n := 0
		for _, op := range h.Ops {
			if op.Outcome == history.OK && int64(from) <= op.Return && op.Return < int64(to) {
				n++
			}
		}
		return float64(n) / (to - from).Seconds()
	}
	t := w.plan.Times
	calm, rush := rate(w.begun-t.WarmUp.time()/2, w.begun), rate(w.begun+t.Faults.time()/2, w.begun+t.Faults.time())
	w.find("capacity", rush >= 0.8*float64(w.plan.Work.Rate), "clients would have liked to write %d times a second, and could do so %.0f times", w.plan.Work.Rate, rush)
	w.find("goodput", rush >= calm, "before the rush %.0f operations a second were done, and in its second half %.0f", calm, rush)
	for _, host := range w.hosts {
		if bound := w.plan.Queue + 3*w.plan.Work.Size; w.plan.Queue > 0 && host.queued > bound {
			w.find("bounds", false, "there were %d bytes in the queue of %v, and the bound is %d", host.queued, host.id, bound)
			return
		}
	}
	w.find("bounds", true, "")
}
