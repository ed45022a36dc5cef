package clustersim

import (
	"cmp"
	"slices"
	"time"

	"zeyrho/harness/util/slicesx"
)

// checkJoinersCatchUp checks, while clients are still writing, that each node that joined has reached the
// point where the others were when it came. Catching up after the writes have stopped would be no
// great feat.
func (w *world) checkJoinersCatchUp() {
	for _, h := range w.hosts {
		if h.joining && !h.gone {
			w.addFinding("liveness", false, "%v has joined but does not catch up while writes go on: the others were at %d when it came, and it is still at %d", h.id, h.goal, w.invariants.of(h).applied)
			return
		}
	}
}

// checkLeaderChurn checks that there were no more new leaders than reasons for them. Each link fault gives two
// reasons: one when it begins and one when it ends.
func (w *world) checkLeaderChurn() {
	isLinkFault := func(f Fault) bool { return slices.Contains([]Kind{Cut, Split, Bridge, Deaf, Mute, Flap}, f.Kind) }
	reasons := slicesx.Count(w.plan.Faults, isLinkFault)
	w.addFinding("peace", w.leaders <= 2*reasons, "there were %d new leaders, but only %d link faults", w.leaders, reasons)
}

// checkLeaderStays checks that a healthy leader kept its seat, even if it could not hear one of the others.
func (w *world) checkLeaderStays() {
	about := func(f Fault) bool { return f.Node == leader || f.To == leader }
	w.addFinding("seated", w.leaders == 0 || slices.ContainsFunc(w.plan.Faults, about),
		"the leader was healthy, but another node took over %d times", w.leaders)
}

// blocked checks that no transaction stays prepared for more than two seconds while nothing is broken,
// every group has a leader and clients ask for its keys. For each that was prepared at the
// previous check, since holds the time from which it counts.
func (w *world) blocked(since map[string]time.Duration) {
	open := map[string]time.Duration{}
	if slices.ContainsFunc(w.groups, func(g *world) bool { return g.leader() == nil }) {
		since = nil // a primary without a leader knows nothing
	}
	for _, g := range w.groups {
		for _, p := range g.prepared() {
			open[p.ID] = cmp.Or(since[p.ID], w.now)
			if w.now > open[p.ID]+2*sec {
				w.addFinding("blocked", false, "%s%v has held keys for %s for two seconds, although no fault was active", g.name, g.leader().id, p.ID)
				return
			}
		}
	}
	if w.clients[0].stop {
		w.addFinding("blocked", true, "")
		return
	}
	w.after(100*ms, func() { w.blocked(open) })
}
