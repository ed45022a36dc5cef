//go:build starter

package replication

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// So far, this follower refuses everything.

// following is what a node remembers of the leader of its epoch. StepDown forgets it.
type following struct{}

// receiveAppend answers a leader. What fits is in the log then.
func (r *Replication) receiveAppend(m Append) Ack {
	return r.Ack(m.Sent, false, node.Position{})
}

// Ack answers a leader: see the fields.
func (r *Replication) Ack(sent time.Duration, ok bool, at node.Position) Ack {
	return Ack{Epoch: r.Epoch, Disk: r.Disk, ClusterID: r.Log.ClusterID, Sent: sent, OK: ok, At: at, Full: r.full}
}

// DiscardAfter removes the entries above last. If some of them were committed, lost says so.
func (r *Replication) DiscardAfter(last uint64) {
	r.Rewind(last)
}
