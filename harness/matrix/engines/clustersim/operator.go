package clustersim

import (
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
)

// The operator can reach every running machine and knows which machines are running.

// attention is how often the operator looks at the cluster.
const attention = 300 * time.Millisecond

// call returns an input that makes a node run f.
func call(f func() error) any { return func() { _ = f() } } // if it fails, the operator will notice

// promote makes h the leader without checking anything. h may be nil.
func (w *world) promote(h *host) {
	if h == nil || w.elects || h.process == nil || h.paused > 0 || w.taking {
		return
	}
	w.careless = w.careless || w.plan.Acks < w.plan.Nodes
	if w.plan.Operator == atShell && !h.process.Leads { // a leader refuses
		w.excuse("the operator promotes a node without comparing the logs")
	}
	w.appoint(h)
}

// join starts a node that has been absent, and tells the others about it.
func (w *world) join(h *host, f *Fault) {
	if !h.absent {
		return
	}
	h.absent, h.joining, h.goal = false, true, w.invariants.most
	w.count(string(Join), 1)
	w.does(h, "%v joins", h.id)
	h.start(false)
	if w.elects {
		w.enrol(h, f.Size > 0)
	} else {
		w.introduce(h)
	}
}

// askNode makes one of the requests that only a node with failover understands.
func (w *world) askNode(h *host, f *Fault) {
	if h.process == nil || h.process.Failover == nil {
		return
	}
	w.count(string(f.Kind), 1)
	switch f.Kind {
	case HandOver:
		w.does(h, "asks %v to hand over leadership", h.id)
		h.hand(call(h.process.handOver))
	case Campaign:
		w.does(h, "asks %v to lead", h.id)
		h.hand(call(h.process.Failover.Elector.Promote))
	case Meddle:
		w.does(h, "asks %v for invalid membership changes", h.id)
		h.hand(h.tryInvalidChanges)
	case Retire:
		w.does(h, "asks %v to stop", h.id)
		stop := func() {
			w.does(h, "%v has stopped", h.id)
			h.exit()
			w.after(f.For.time(), func() { w.restart(h) })
		}
		h.hand(func() { h.process.Failover.Elector.Retire(func() { h.during(0, stop) }) })
	}
}

// does records an action of the operator.
func (w *world) does(h *host, format string, args ...any) {
	w.tell("the operator: "+format, args...)
	w.event(history.Event{Kind: history.Note, Node: h.id.String(), Text: w.narrative[len(w.narrative)-1].text})
}

// best returns the running host that is most fit to lead. If except is not nil, only hosts that it
// cannot reach are considered.
func (w *world) best(except *host) *host {
	return mostUpToDate(slicesx.Filter(w.hosts, func(h *host) bool {
		return h.process != nil && h.paused == 0 && !h.learns() && h.foreignLogEnd.Index == 0 && (except == nil || w.apart(except, h))
	}))
}

// mostUpToDate returns the host whose log is most up to date (last epoch, then length), or nil.
func mostUpToDate(running []*host) (best *host) {
	for _, h := range running {
		if best == nil || last(best).Before(last(h)) {
			best = h
		}
	}
	return best
}

// apart reports whether a cannot reach b.
func (w *world) apart(a, b *host) bool {
	return a != b && (a.paused > 0 || a.process == nil || w.net.links[a.id][b.id].cut > 0)
}

// appoint makes a node the leader.
func (w *world) appoint(h *host) {
	w.count("appointed", 1)
	w.does(h, "promotes %v, whose log ends at %v", h.id, last(h))
	h.hand(call(h.process.Promote))
}

// introduce tells the leader about a learner, and repeats that until the learner has entries.
func (w *world) introduce(h *host) {
	if !h.learns() || w.over {
		return
	}
	if l := w.leader(); l != nil && l.paused == 0 {
		l.askFor(catchup.Change{ID: h.id, Peer: h.name})
	}
	w.after(time.Second, func() {
		if h.process == nil || h.process.Log.Last().Index == 0 {
			w.introduce(h)
		}
	})
}

// takeover replaces the leader by the book:
//
//  1. Every node that believes it leads is ended first. A node that was leading when it ended stays
//     down until the takeover is over. So nobody else acknowledges anything in the meantime.
//  2. The operator compares enough logs that one of them must hold every acknowledged write, and
//     promotes the node whose log is most up to date.
//  3. The takeover is over when the messages in flight have arrived, and so many nodes know the new
//     leader that no other leader can get enough acknowledgements.
//
// If a node does not say whether it has become the leader, it may have. So the operator must look
// at its log again before going on.
func (w *world) takeover() {
	if w.taking || w.elects {
		return
	}
	w.taking, w.relented = true, false
	w.count("takeovers", 1)
	w.tell("the operator replaces the leader")
	for _, h := range w.hosts {
		if h.process != nil && h.process.Leads {
			w.does(h, "%v is stopped", h.id)
			h.exit()
			w.after(time.Second, func() { w.restart(h) })
		}
		h.withheld = h.leads
	}
	w.after(lateness, w.choose)
}

// exit ends the process, as kill does.
func (h *host) exit() {
	h.w.event(history.Event{Kind: history.Exit, Node: h.id.String(), Text: "ended by the operator"})
	h.die(h.disk.Clone())
}

// exitForGood ends the process, if there is one, and starts no other.
func (h *host) exitForGood() {
	h.gone = true
	if h.process != nil {
		h.exit()
	}
}

// needed returns how many logs must be compared to be sure that one of them holds every
// acknowledged write.
func (w *world) needed() int { return w.plan.Nodes - w.plan.Acks + 1 }

// choose promotes the node whose log is most up to date.
func (w *world) choose() {
	if l := w.leader(); l != nil {
		w.tried = nil
		w.fence(w.invariants.of(l).reign, w.now+3*time.Second)
		return
	}
	looked := slicesx.Count(w.hosts, func(h *host) bool { return h.process != nil && h.paused == 0 && !h.amnesiac && !h.learns() })
	left := slicesx.Count(w.hosts, func(h *host) bool { return !h.gone && !h.amnesiac && !h.learns() }) // with too few left, nobody can be sure
	best := w.best(nil)
	t := w.tried
	if t != nil && t.process == nil && !t.gone && !t.amnesiac || best == nil || looked < w.needed() && left >= w.needed() {
		w.startWithheldNode()
		w.after(100*time.Millisecond, w.choose)
		return
	}
	if looked < w.needed() {
		w.careless = true
		w.count("takeovers that may lose", 1)
	}
	w.tried, best.withheld = best, false
	w.appoint(best)
	w.after(200*time.Millisecond, w.choose) // check whether it worked
}

// startWithheldNode lets one withheld node start, if there are too few logs to compare without it. It picks
// the node that led last, which then carries on leading.
func (w *world) startWithheldNode() {
	n := 0
	var latest *host
	for _, h := range w.hosts {
		switch {
		case h.gone || h.amnesiac || h.learns():
		case !h.withheld:
			n++
		case latest == nil || w.invariants.of(h).known > w.invariants.of(latest).known:
			latest = h
		}
	}
	if n < w.needed() && latest != nil && !w.relented {
		w.relented = true
		w.does(latest, "cannot do without %v", latest.id)
		latest.withheld = false
	}
}

// fence waits until the nodes that do not know of the new leader are too few to acknowledge
// anything by themselves. A node knows only what is on its disk.
func (w *world) fence(term node.Term, until time.Duration) {
	ignorant := slicesx.Count(w.hosts, func(h *host) bool { return !h.gone && !h.learns() && w.invariants.of(h).known < term })
	switch {
	case ignorant < w.plan.Acks:
		w.taking = false
		for _, h := range w.hosts {
			h.withheld = false
		}
	case w.now > until:
		w.taking = false
		w.takeover()
	default:
		w.after(50*time.Millisecond, func() { w.fence(term, until) })
	}
}

// attend is the operator's round once everything is healed: it checks that somebody leads.
func (w *world) attend() {
	if w.over {
		return
	}
	if w.plane != nil && w.plane.gone {
		w.plane.gone = false
		w.does(w.plane, "starts a new control plane")
		w.restart(w.plane)
	}
	switch {
	case w.plan.Operator == atShell && !w.elects:
		w.attendAtShell()
	case w.leader() == nil && !w.taking:
		w.takeover()
	}
	if !w.elects {
		w.after(attention, w.attend)
	}
}
