//go:build starter

package replication

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// So far, this follower refuses everything.

// following is what a node remembers about the leader of its term. StepDown forgets it.
type following struct{}

// receiveAppend adds the entries that fit to the log and answers the leader.
func (r *Replication) receiveAppend(m Append) Ack {
	return r.Ack(m.Sent, false, node.Position{})
}

// Ack builds a reply to a leader. The parameters are the fields of the same names.
func (r *Replication) Ack(sent time.Duration, ok bool, at node.Position) Ack {
	return Ack{Term: r.Term, Disk: r.Disk, ClusterID: r.Log.ClusterID, Sent: sent, OK: ok, At: at, Full: r.full}
}

// DiscardAfter removes the entries after last. If any of them were committed, r.lost must say so.
func (r *Replication) DiscardAfter(last uint64) {
	r.Rewind(last)
}
