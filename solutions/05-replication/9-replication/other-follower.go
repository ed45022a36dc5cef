//go:build solution

package replication

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
)

// following is what a node remembers of the leader of its epoch.
type following struct {
	said  Append // the most that the leader has said of its log
	began uint64 // where that log ended when this node first heard of it
	same  uint64 // up to there, the two logs are the same
}

func (r *Replication) receiveAppend(m Append) Ack {
	if mine := r.Log.ClusterID; mine != "" && mine != m.ClusterID {
		r.foreign = m.Epoch.Leader()
		return r.Ack(m.Sent, false, node.Position{})
	}
	r.ObserveEpoch(m.Epoch)
	if r.Leads || m.Epoch < r.Epoch {
		return r.Ack(m.Sent, false, node.Position{})
	}
	if r.heard == 0 {
		r.began = m.Last
	}
	r.heard, r.foreign = r.Env.Now(), 0
	r.said.Last, r.said.Committed = max(r.said.Last, m.Last), max(r.said.Committed, m.Committed)
	if !r.Log.Has(m.Prev) {
		return r.Ack(m.Sent, false, r.Log.UpTo(node.Position{Index: m.Prev.Index - 1, Epoch: m.Prev.Epoch}))
	}
	at := m.Prev
	if n := len(m.Entries); n > 0 && !r.full {
		if at = m.Entries[n-1].Position; !r.take(m.Entries) {
			return r.Ack(m.Sent, false, r.Log.Last())
		}
	}
	r.same = max(r.same, at.Index)
	r.Torn = r.Torn && r.same < r.began
	r.Commit(min(m.Committed, at.Index))
	return r.Ack(m.Sent, true, at)
}

// take makes the log go on with some entries. It finds the first that is new. If the log has another
// one there, that has to go, and so has everything after it. It returns false if more than that went.
func (r *Replication) take(entries []node.Entry) bool {
	fresh := slices.IndexFunc(entries, func(e node.Entry) bool { return !r.Log.Has(e.Position) })
	if fresh < 0 {
		return true
	}
	before := entries[fresh].Index - 1
	if r.Log.Last().Index > before {
		r.DiscardAfter(before)
	}
	if r.Log.Last().Index != before {
		return false
	}
	for _, e := range entries[fresh:] {
		r.Log.Append(e.Epoch, e.Record)
	}
	return true
}

// Ack answers a leader: see the fields.
func (r *Replication) Ack(sent time.Duration, ok bool, at node.Position) Ack {
	return Ack{Epoch: r.Epoch, Disk: r.Disk, ClusterID: r.Log.ClusterID, Sent: sent, OK: ok, At: at, Full: r.full}
}

// DiscardAfter removes the entries above last. What was committed of it was acknowledged, and is lost.
func (r *Replication) DiscardAfter(last uint64) {
	if last < r.Committed {
		r.lost = fmt.Sprintf("entries %d to %d were committed, and %v, which leads, does not have them: they are lost", last+1, r.Committed, r.Epoch.Leader())
	}
	if last < r.Applied {
		r.whole = false
	}
	r.Rewind(last)
}
