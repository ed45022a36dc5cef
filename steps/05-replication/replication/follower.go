package replication

import (
	"fmt"
	"time"

	"zeyrho/steps/05-replication/node"
)

// following is what a node remembers of the leader of its epoch.
type following struct {
	agrees    uint64 // up to there this log is known to be that leader's
	leaderHas uint64 // where that one's ends
	had       uint64 // where it ended when this node first heard that leader
	owed      uint64 // and what of it was committed
}

func (r *Replication) receiveAppend(m Append) Ack {
	if mine := r.Log.ClusterID; mine != "" && mine != m.ClusterID {
		r.foreign = m.Epoch.Leader()
		return r.Ack(m.Sent, false, node.Position{})
	}
	r.ObserveEpoch(m.Epoch)
	if m.Epoch != r.Epoch || r.Leads { // that leader has been replaced, and learns it now
		return r.Ack(m.Sent, false, node.Position{})
	}
	ok, at := r.follow(m)
	return r.Ack(m.Sent, ok, at)
}

// Ack answers a leader: see the fields.
func (r *Replication) Ack(sent time.Duration, ok bool, at node.Position) Ack {
	return Ack{Epoch: r.Epoch, Disk: r.Disk, ClusterID: r.Log.ClusterID, Sent: sent, OK: ok, At: at, Full: r.full}
}

// follow makes the log what the leader's is, as far as the message shows it. It returns the last
// position where the two agree; if the message does not fit, the last where they might.
func (r *Replication) follow(m Append) (ok bool, at node.Position) {
	if r.heard == 0 {
		r.had = m.Last
	}
	r.foreign, r.heard = 0, r.Env.Now()
	r.leaderHas = max(r.leaderHas, m.Last)
	r.owed = max(r.owed, m.Committed)
	if !r.Log.Has(m.Prev) {
		return false, r.Log.UpTo(node.Position{Index: m.Prev.Index - 1, Epoch: m.Prev.Epoch})
	}
	if r.full {
		m.Entries = nil
	}
	for _, e := range m.Entries {
		if r.Log.Has(e.Position) {
			continue // it came before
		}
		if e.Index <= r.Log.Last().Index {
			r.DiscardAfter(e.Index - 1) // only now is it sure that the rest is not the leader's
		}
		if last := r.Log.Last(); last.Index+1 != e.Index {
			return false, last // nothing is left: see node.Replica.Rewind
		}
		r.Log.Append(e.Epoch, e.Record)
	}
	at = r.Log.At(m.Prev.Index + uint64(len(m.Entries)))
	r.agrees = max(r.agrees, at.Index)
	r.Torn = r.Torn && r.agrees < r.had
	r.Commit(min(m.Committed, at.Index)) // what lies beyond may be anything
	return true, at
}

// DiscardAfter removes the entries above last. What was committed of it was acknowledged, and is lost.
func (r *Replication) DiscardAfter(last uint64) {
	if r.Committed > last {
		r.lost = fmt.Sprintf("entries %d to %d were committed, and %v, which leads, does not have them: they are lost", last+1, r.Committed, r.Epoch.Leader())
	}
	r.caughtUp = r.caughtUp && r.Applied <= last
	r.Rewind(last)
}
