package clustersim

import (
	"errors"
	"maps"
	"slices"

	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/origin"
)

// A restore begins a new history, in which all promises hold again. It keeps the entries up to some index.
// The later ones may be on its disks too, but nothing is promised about them.

// branch returns the invariants of a history that is restored from this one.
func (g *invariants) branch(kept uint64) *invariants {
	next := newInvariants(g.w)
	next.most = kept
	next.disks, next.begins, next.frozen = maps.Clone(g.disks), maps.Clone(g.begins), maps.Clone(g.frozen)

	next.log = slices.Clone(g.log)
	for index := range next.log {
		s := &next.log[index]
		s.entries = slicesx.Map(s.entries, func(e entry) entry { e.disks = 0; return e })
		if uint64(index) > kept {
			s.committed, s.reign = 0, 0
		}
	}
	return next
}

// adoptRestoredLog is called with a new leader. The first after a restore may have a snapshot, whose
// entries are committed in this history too.
func (g *invariants) adoptRestoredLog(h *host) {
	b := g.w.backups
	if b == nil || !b.restoring {
		return
	}
	b.restoring = false
	g.w.count(ledAfterRestore, 1)
	for index := g.most + 1; index <= g.of(h).committed; index++ {
		g.slot(index).committed = h.process.Log.At(index).Term
	}
}

// checkAdmission is called when an empty directory has admitted or refused a message. It must be able to follow
// the cluster's leader, whatever an old machine has told it. Otherwise the operator would have to empty it again,
// and would hide that. The exceptions are those of docs/running.md.
func (w *world) checkAdmission(h *host, m node.Message, history string, refusal error) {
	from, isMeant := w.all[m.From-1], history == w.backups.history
	switch {
	case isMeant && errors.Is(refusal, origin.ErrLaterTerm) && !w.elects:
		h.misled = true
	case isMeant && refusal != nil && h != w.plane: // the plane waits for a majority
		w.fail("recovery", "the empty node %v refuses %v, which belongs to the cluster: %v", h.id, from.id, refusal)
	case h.history() == origin.NoHistory && !isMeant && history != origin.NoHistory:
		w.count(staleContact, 1)
	case h.history() == origin.NoHistory:
	case isMeant && origin.IsRestored(history):
		w.count(refilled, 1)
		if !h.names(from) {
			w.count(refilledByAdded, 1)
		}
	case !isMeant && !w.mayFill(from, h, history):
		w.fail("recovery", "the empty node %v has adopted the history of %v, an old machine, and will refuse its leader", h.id, from.id)
	}
}

// mayFill reports whether an empty node can be forgiven for following a node of another history than the
// cluster's: that history has a working majority, or as good as one.
func (w *world) mayFill(from, empty *host, history string) bool {
	isAbsent := func(h *host) bool { return h.history() == history || h.history() == origin.NoHistory }
	if !w.elects { // a learner needs no witnesses, and it is enough if all voters answer
		return empty.learns() || !slices.ContainsFunc(w.hosts, func(h *host) bool { return !h.learns() && !isAbsent(h) })
	}
	return from.process != nil && from.process.Failover != nil && from.process.Failover.Members.Alone()
}
