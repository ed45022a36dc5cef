package clustersim

import (
	"maps"
	"slices"

	"zeyrho/harness/util/slicesx"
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
