package clustersim

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// The checkers in this file judge what something costs.

// mostSnapshots is how many snapshots a process may need before the log takes over: one, and a few
// more if many messages are lost.
const mostSnapshots = 4

// costs compares the bytes kept, read and sent with the size of the store. It allows for entries
// that are still on their way into a snapshot. The nodes must be level.
func (w *world) costs() {
	w.resent()
	live := 0
	for it := range items(w.leader().process.Machine) {
		live += len(it.Key) + len(it.Value) + 32
	}
	bound := 6*live + 6*int(w.plan.Snapshot) + 4*int(w.plan.Segment)
	for _, h := range slices.Backward(w.hosts) { // newest first
		if h.fetched > mostSnapshots {
			w.addFinding("cost", false, "%v was sent %d snapshots, one after another: each time, the entries that followed it were already gone", h.id, h.fetched)
			return
		}
		for _, c := range []struct {
			n    int
			what string
		}{{h.fed, "was sent %d bytes before it caught up"}, {h.disk.Used(), "has %d bytes on its disk"}, {h.replayed, "read %d bytes when it started"}} {
			if what := fmt.Sprintf(c.what, c.n); c.n > bound {
				w.addFinding("cost", false, "%v %s, but the store holds only %d bytes; up to %d would be reasonable", h.id, what, live, bound)
				return
			}
		}
	}
	w.addFinding("cost", true, "")
}

// resent compares the bytes sent to each node with the size of its log. After a lost message, the
// entries in flight may be sent again once, but not once for every message that followed it.
func (w *world) resent() {
	for _, h := range w.running() {
		if p := h.process; int64(h.shipped) > 3*p.Bytes {
			w.addFinding("resent", false, "%v was sent %d bytes of entries, for a log of %d", h.id, h.shipped, p.Bytes)
			return
		}
	}
	w.addFinding("resent", true, "")
}

// pace checks that writes did not take much longer while a follower was slow. A slow leader is
// another matter: everybody must wait for it, or for its successor.
func (w *world) pace(h *history.History) {
	slow := func(f Fault) bool { return f.Node == follower && (f.Kind == SlowDisk || f.Kind == SlowLink) }
	i := slices.IndexFunc(w.plan.Faults, slow)
	if i < 0 {
		w.addFinding("pace", true, "")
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
	w.addFinding("pace", since <= 3*before, "half of the writes took %v or less, and %v when one follower was slow", before, since)
}

// goodput checks how much got done during the rush, and how long the queues grew.
func (w *world) goodput(h *history.History) {
	rate := func(from, to time.Duration) float64 {
		n := slicesx.Count(h.Ops, func(op history.Op) bool {
			return op.Outcome == history.OK && int64(from) <= op.Return && op.Return < int64(to)
		})
		return float64(n) / (to - from).Seconds()
	}
	t := w.plan.Times
	calm, rush := rate(w.begun-t.WarmUp.time()/2, w.begun), rate(w.begun+t.Faults.time()/2, w.begun+t.Faults.time())
	wanted := w.plan.Work.Rate * max(w.plan.Work.Rush, 1)
	w.addFinding("capacity", rush >= 0.8*float64(wanted), "clients wanted to write %d times a second, but managed only %.0f", wanted, rush)
	w.addFinding("goodput", rush >= calm, "throughput was %.0f operations a second before the overload, and %.0f in its second half", calm, rush)
	for _, host := range w.hosts {
		if bound := w.plan.Queue + 3*w.plan.Work.Size; w.plan.Queue > 0 && host.queued > bound {
			w.addFinding("bounds", false, "there were %d bytes in the queue of %v, and the bound is %d", host.queued, host.id, bound)
			return
		}
	}
	w.addFinding("bounds", true, "")
}
