package clustersim

import (
	"cmp"
	"fmt"
	"iter"

	"zeyrho/harness/matrix/audit/digest"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
)

// compare compares the nodes' contents, once they have all applied the same entries.
func (g *invariants) compare() {
	running := g.w.running()
	first, want := running[0], contentsOf(running[0].process.Machine)
	for _, h := range running[1:] {
		if differ := contentsOf(h.process.Machine).against(want); differ != "" {
			g.fail("agreement", "%v has applied the same entries as %v, but %s", h.id, first.id, differ)
			return
		}
	}
}

// contents is what a state machine holds, in a form that is cheap to keep.
type contents struct {
	items    digest.Map
	sessions session.State
}

func contentsOf(m *machine.Machine) contents { return contents{digest.Of(items(m)), m.Export()} }

// against describes the first thing in which c differs from want. It returns "" if there is none.
func (c contents) against(want contents) string {
	return cmp.Or(digest.Difference(c.items, want.items), differentSessions(c.sessions, want.sessions))
}

func differentSessions(have, want session.State) string {
	switch {
	case have.Incarnation != want.Incarnation:
		return fmt.Sprintf("its sessions belong to the cluster %q, and should belong to %q", have.Incarnation, want.Incarnation)
	case have.Limit != want.Limit:
		return fmt.Sprintf("it has room for %d sessions, and should have room for %d", have.Limit, want.Limit)
	case len(have.Slots) != len(want.Slots):
		return fmt.Sprintf("it knows %d sessions, and should know %d", len(have.Slots), len(want.Slots))
	}

	for i, s := range have.Slots {
		switch w := want.Slots[i]; {
		case s.ID != w.ID:
			return fmt.Sprintf("it would evict its sessions in a different order: number %d is %s, and should be %s", i+1, s.ID, w.ID)
		case s.Number != w.Number:
			return fmt.Sprintf("the last request of its session %s is number %d, and should be %d", s.ID, s.Number, w.Number)
		case s.Result != w.Result:
			return fmt.Sprintf("its session %s remembers the answer “%v, version %d”, and should remember “%v, version %d”", s.ID, s.Result.Status, s.Result.Version, w.Result.Status, w.Result.Version)
		case s.Sum != w.Sum:
			return fmt.Sprintf("its session %s has another checksum for its last request, and so would not recognise a retry", s.ID)
		}
	}
	return ""
}

func items(m *machine.Machine) iter.Seq[kv.Item] {
	return func(yield func(kv.Item) bool) {
		for r, more := (kv.Range{}), true; more; {
			page := m.Scan(r)
			for _, it := range page.Items {
				if r.After = it.Key; !yield(it) {
					return
				}
			}
			more = page.More
		}
	}
}

// works is called when a node begins a long job, such as writing a snapshot.
func (g *invariants) works(h *host) {
	r := h.process
	if r.LastApplied == 0 || g.hasForeignDisk(h) {
		return
	}
	at, have := r.Log.At(r.LastApplied), contentsOf(r.Machine)
	if want, known := g.frozen[at]; known && want.safe {
		if differ := have.against(want.contents); differ != "" {
			g.fail("agreement", "%v has applied the log up to %v, as another node had, but %s", h.id, at, differ)
		}
	}
	g.frozen[at] = frozen{have, at.Index <= r.Log.Synced()}
}

// snapshots counts the snapshots that a node makes and receives.
func (g *invariants) snapshots(h *host) {
	c := h.process.Catchup
	if c == nil {
		return
	}
	made, fetched := c.Status.Written, c.Status.Fetched
	if made > h.made {
		g.w.count("snapshots made", made-h.made)
	}
	if fetched > h.fetched {
		g.w.count("snapshots fetched", fetched-h.fetched)
		g.w.tell("%v installs a snapshot up to %v", h.id, h.process.applied())
		if at, _ := c.Saved(); at.Index == h.process.LastApplied {
			g.restored(h, "has been sent")
		}
	}
	h.made, h.fetched = made, fetched
}

// restored checks a state machine that has just come from a snapshot against what the node that wrote
// the snapshot held at that position.
func (g *invariants) restored(h *host, how string) {
	p := h.process
	at := p.Log.At(p.LastApplied)
	want, known := g.frozen[at]
	if !known {
		g.fail("a snapshot is of one position", "%v %s a snapshot of %v, but no node has begun one at that position", h.id, how, at)
		return
	}
	if differ := contentsOf(p.Machine).against(want.contents); differ != "" {
		g.fail("a snapshot is of one position", "%v %s a snapshot of %v, which differs from what the node held at that position: %s", h.id, how, at, differ)
	}
}

// hasForeignDisk reports whether a node has a disk of another cluster or history. In the first case, it
// checks that the node has accepted no entries from this cluster.
func (g *invariants) hasForeignDisk(h *host) bool {
	if h.foreignLogEnd.Index == 0 {
		return h.isOutsider()
	}
	if now := last(h); h.foreignLogEnd.Term == 0 {
		h.foreignLogEnd = now
	} else if now != h.foreignLogEnd {
		g.fail("clusters stay apart", "%v has another cluster's disk, whose log ended at %v, but it has accepted entries from this cluster: its log now ends at %v", h.id, h.foreignLogEnd, now)
	}
	return true
}
