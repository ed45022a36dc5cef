package clustersim

import (
	"errors"
	"time"

	"zeyrho/harness/matrix/audit"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A node keeps summaries of what it has and has heard: where each epoch begins, where its snapshot
// ends, how much a follower has, whether its log is whole. A wrong summary does harm only if a
// second fault follows at the right moment. These invariants compare each summary with the facts,
// so the first fault is enough.

// audit checks the invariants that a node's own comments state, after the first half of a turn.
func (g *invariants) audit(h *host) {
	if b, ok := errors.AsType[*audit.Breach](h.process.auditor.Check()); ok {
		g.fail(b.Invariant, "%v %s", h.id, b.Text)
	}
}

// summaries checks a node's account of its own log, when a turn has ended.
func (g *invariants) summaries(h *host) {
	s, log := g.of(h), h.process.Log
	if c := h.process.Catchup; c != nil {
		if at, _ := c.Saved(); !log.Has(at) {
			g.fail("a snapshot is of the log", "%v has a snapshot of %v, but its log has %v there", h.id, at, log.At(at.Index))
		}
	}

	if s.traced == s.safe.Term {
		return
	}
	s.traced = s.safe.Term
	for p := s.safe; p.Index > 0; {
		known := g.slot(p.Index).find(p.Term)
		if known == nil {
			return
		}
		if !log.Has(p) {
			g.fail("log matching", "the log of %v leads to %v by way of %v, but says that it has %v there", h.id, s.safe, p, log.At(p.Index))
			return
		}
		p = node.Position{Index: p.Index - 1, Term: known.before}
	}
}

// refusal is a follower's answer that an AppendEntries does not fit its log.
type refusal struct {
	from node.ID
	replication.AppendEntriesReply
	guard.ReplyHeader
}

// refusals returns the refusals in a batch that are a follower's last word in it.
func refusals(batch []any) (last []refusal) {
	for _, in := range batch {
		m, _ := in.(node.Message)
		a, ok := m.Body.(replication.AppendEntriesReply)
		if !ok {
			continue
		}
		for i := range last {
			if last[i].from == m.From {
				last[i].Sent = 0 // there is a later answer
			}
		}
		if !a.Success {
			last = append(last, refusal{m.From, a, m.Header.(guard.ReplyHeader)})
		}
	}
	return last
}

// believes checks that a leader no longer counts on entries that a follower has just said it lacks.
// The leader may ignore the refusal of a message that it sent before an earlier refusal arrived.
func (g *invariants) believes(h *host, refused []refusal) {
	s, p := g.of(h), h.process
	if len(refused) > 0 && s.refused == nil {
		s.refused = map[node.ID]time.Duration{}
	}
	for _, r := range refused {
		news := r.Sent > s.refused[r.from]
		s.refused[r.from] = p.Now
		if !news || !p.Leads || r.Term != p.Term || r.ClusterID != p.Log.ClusterID {
			continue
		}
		for _, f := range p.Replication.Followers {
			latest := f.ID == r.from && p.Guard.Peer(f.ID).Disk == r.Disk && r.Sent >= f.Contact()
			if latest && f.MatchIndex > max(r.At.Index, r.Last.Index) {
				g.fail("count only what a follower has", "%v believes that %v has the log up to %d, but has just been told that it ends at %v", h.id, f.ID, f.MatchIndex, r.Last)
			}
		}
	}
}

// saysTorn reports whether the contents of an epoch file say that the log has lost its end. See
// node.HardState for the format.
func saysTorn(file []byte) bool {
	const offset = 26
	return len(file) > offset && file[offset] == 1
}

// checkRefilled checks that a new disk counts as whole only once it has the committed entries of the
// previous one. "promote longest" relies on that, so the check is for the runs that type it.
func (g *invariants) checkRefilled(h *host) {
	relied := g.w.plan.Operator == atShell && !g.w.elects && g.w.strict() && !h.learns()
	if relied && !h.process.Torn && last(h).Index < h.wipedUpTo {
		g.fail("torn until repaired", "%v says that its log is complete, but it ends at %v, and its previous disk had the committed entries up to %d", h.id, last(h), h.wipedUpTo)
	}
}

// checkRepair is called before every operation on a disk. It checks that a log is not declared whole
// again while a loss of power could still take the entries that repair it.
func (g *invariants) checkRepair(h *host, op memdisk.Op) {
	if op.Kind != memdisk.Rename || op.Name != "epoch.new" || h.process == nil || h.pendingCrash.over() {
		return
	}
	log := h.process.Log
	mended := saysTorn(h.disk.Bytes("epoch")) && !saysTorn(h.disk.Bytes(op.Name))
	if mended && log.Synced() < log.Last().Index {
		g.fail("torn until repaired", "%v records that its log is complete, but only %d of its %d entries are synced", h.id, log.Synced(), log.Last().Index)
	}
}
