package clustersim

import (
	"time"

	"zeyrho/steps/06-catchup/catchup"
)

// Even where the nodes elect their leader, an operator decides who the members are.

// changeMembers asks the current leader for a change of members, until the change is committed.
//
// The operator never removes a node that the others cannot do without: that would be the operator's
// mistake, not theirs.
func (w *world) changeMembers(c catchup.Change, done func()) {
	if w.over {
		return
	}
	if w.invariants.agreed(c) {
		done()
		return
	}
	h := w.hosts[c.ID-1]
	if l := w.leader(); l != nil && l.paused == 0 && (!c.Gone || w.invariants.spares(h)) {
		if c.Gone {
			w.leaving = h
		}
		if c.Gone && l == h {
			l.hand(call(l.process.handOver))
		} else {
			l.askFor(c)
		}
	}
	w.after(200*time.Millisecond, func() { w.changeMembers(c, done) })
}

// askFor asks h once for a change of members. If that fails, the operator will notice.
func (h *host) askFor(c catchup.Change) { h.hand(func() { _ = h.process.change(c) }) }

// tryInvalidChanges asks a node for changes that are mistakes, or have been made already. None may reach its log.
// It must be called in a turn.
func (h *host) tryInvalidChanges() {
	const unknown = maxNodes + 2
	changes := []catchup.Change{
		{},
		{ID: unknown}, // it has no address
		{ID: unknown, Gone: true},
		{ID: h.id, Gone: true},
		{ID: h.id}, // it would lose its vote
	}
	for _, m := range h.process.Failover.Members.All() {
		changes = append(changes, catchup.Change{ID: m.ID, Voter: m.Voter})
	}
	for _, c := range changes {
		before := last(h)
		_ = h.process.change(c) // it may refuse, or find nothing to do
		if last(h) != before {
			h.w.fail("valid membership changes", "%v has written the change %s to its log", h.id, c.Record()[1:])
		}
	}
}

// move restarts a node at another address and tells the others where it is.
func (w *world) move(h *host, f *Fault) {
	if h.process == nil {
		return
	}
	w.count(string(Move), 1)
	h.exit()
	h.address += "'"
	w.does(h, "%v moves to %s", h.id, h.address)
	w.after(f.For.time(), func() { w.restart(h) })
	w.enrol(h, false)
}

// enrol makes a node a member. The nodes that a plan starts with are members already.
func (w *world) enrol(h *host, voter bool) {
	if !h.learns() {
		return
	}
	c := catchup.Change{ID: h.id, Peer: h.address, Voter: voter}
	w.changeMembers(c, func() { w.does(h, "%v is a member now", h.id) })
}

// leave removes a member. The node keeps running for a while, perhaps none the wiser.
func (w *world) leave(h *host, f *Fault) {
	c := catchup.Change{ID: h.id, Gone: true}
	if f.Size > 0 { // the leader has to check that the others can do without it
		if l := w.leader(); l != nil && l != h {
			w.does(h, "forces the removal of %v", h.id)
			l.askFor(c)
		}
		return
	}
	if h.absent || w.leaving != nil || w.invariants.agreed(c) { // it is not a member yet, though it may be about to become one
		return
	}
	w.does(h, "asks to remove %v", h.id)
	w.changeMembers(c, func() {
		w.count(string(Leave), 1)
		w.does(h, "%v is no longer a member", h.id)
		w.leaving = nil
		w.after(f.For.time(), h.exitForGood)
	})
}
