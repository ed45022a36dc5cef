package sim

import (
	"fmt"
	"math/bits"
	"slices"

	"zeyrho/harness/history"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// What the guard knows of whose disks count, where the nodes agree on that by
// themselves. It reads it from the log, and asks nobody.

// members are those that a log speaks of. Nobody changes what is in it.
type members []snapshot.Member

// after returns who they are after an entry.
func (m members) after(e *node.Entry) members {
	if c, ok := catchup.ReadChange(e.Record); ok {
		return c.Of(m)
	}
	return m
}

// who returns the members that the safe part of a node's log speaks of.
func (g *guard) who(h *host) members {
	p := g.of(h).safe
	if e := g.slot(p.Index).find(p.Epoch); e != nil {
		return e.who
	}
	return nil
}

// votes counts those of some disks that count in the log of a node, and says how
// many it takes. Before a log says who counts, it is everybody.
func (g *guard) votes(h *host, disks uint64) (n, need int) {
	voters := slices.DeleteFunc(slices.Clone(g.who(h)), func(m snapshot.Member) bool { return m.Disk == 0 })
	if len(voters) == 0 {
		return bits.OnesCount64(disks), g.w.plan.Nodes/2 + 1
	}
	for _, m := range voters {
		if bit, ok := g.disks[m.Disk]; ok && disks&(1<<bit) != 0 {
			n++
		}
	}
	return n, len(voters)/2 + 1
}

// spares says whether the others can do without the disk of h: in every log, more
// than half of those that count must be left.
func (g *guard) spares(h *host) bool {
	var left uint64
	for _, other := range g.w.hosts {
		if other != h && !other.gone && !other.rotten && !other.amnesiac {
			left |= 1 << other.bit
		}
	}
	return !slices.ContainsFunc(g.w.hosts, func(other *host) bool {
		n, need := g.votes(other, left)
		return g.who(other) != nil && n < need
	})
}

// leads looks whether a node has begun to lead. If the nodes elect, it must have
// everything that was ever committed.
func (g *guard) leads(h *host) {
	s := g.of(h)
	e, leads := h.process.Epoch, h.process.Leads
	switch {
	case !leads:
		s.leads = 0
		return
	case s.leads == e:
		return
	}
	s.leads = e
	g.w.count("new leaders", 1)
	if g.w.rush {
		g.w.leaders++
	}
	g.w.tell("%v leads from now on, in epoch %v", h.id, e)
	if !g.w.detailed && g.w.now > 0 { // else its positions say so
		g.w.event(history.Event{Kind: "leads", Node: h.id.String(), Text: fmt.Sprintf("it leads from now on, in epoch %v", e)})
	}
	if !g.w.system.elects {
		return
	}
	if g.reigns[e] {
		g.w.fail("one leader an epoch", "%v begins to lead epoch %v, which was led before", h.id, e)
	}
	g.reigns[e] = true
	g.leading = max(g.leading, e)
	if n, need := g.promises(h, e); n < need && !g.w.careless {
		g.w.fail("promises first", "%v leads epoch %v, and %d disks that count have promised to take nothing from earlier ones; it takes %d", h.id, e, n, need)
	}
	if p := (node.Position{Index: g.most, Epoch: g.slot(g.most).committed}); g.w.strict() && g.slot(g.most).reign <= e && !g.holds(h, p) {
		g.w.fail("leaders have everything", "%v leads epoch %v, its log ends at %v, and it lacks %v, which was committed", h.id, e, last(h), p)
	}
}

// follow returns what is known of e and, given the epoch of the entry before it, the hash of
// the log up to e and the members before e.
func (g *guard) follow(e *node.Entry, before node.Epoch) (known *entry, chain hash, who members) {
	if e.Index > 1 {
		if b := g.slot(e.Index - 1).find(before); b != nil {
			chain, who = b.chain, b.who
		}
	}
	chain.add(uint64(e.Epoch))
	chain.bytes(e.Record)
	return g.slot(e.Index).find(e.Epoch), chain, who
}

// promises counts the disks that know of an epoch, of those that count in the log of
// its leader, and says how many it takes. A promise counts also if its disk was lost
// since.
func (g *guard) promises(h *host, e node.Epoch) (n, need int) {
	if g.who(h) == nil {
		return 0, 0 // it begins the history
	}
	disks := uint64(1) << h.bit
	for bit, known := range g.promised {
		if known >= e {
			disks |= 1 << bit
		}
	}
	return g.votes(h, disks)
}

// counted looks at an entry that lets a disk count: there must be something on it.
func (g *guard) counted(e *node.Entry) {
	c, ok := catchup.ReadChange(e.Record)
	if !ok || c.Gone || c.Disk == 0 || int(c.ID) > len(g.w.hosts) {
		return
	}
	h := g.w.hosts[c.ID-1]
	if bit, known := g.disks[c.Disk]; known && bit == h.bit && g.of(h).safe.Index == 0 {
		g.w.fail("who counts has something", "with %v the disk of %v counts, which is empty", e.Position, h.id)
	}
}
