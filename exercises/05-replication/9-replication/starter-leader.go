//go:build starter

package replication

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// So far, this leader is content with its own disk, and tells nobody.

// Follower is what a leader knows of another node. Add what you have to remember.
type Follower struct {
	ID      node.ID
	Match   uint64 // its disk has everything up to there
	Disk    uint64 // the number of that disk; 0: it has not answered yet
	Full    bool   // there is no room on it
	Foreign bool   // it has another history
}

// leading is what a node remembers of its own reign.
type leading struct{}

const heartbeat = 50 * time.Millisecond // the longest silence of a leader

// Contact returns the last moment after which the follower has followed this leader; 0: it has
// not.
func (f *Follower) Contact() time.Duration { return 0 }

// SetFollowers says to which nodes everything is sent. What is known of those that stay is
// kept.
func (r *Replication) SetFollowers(ids []node.ID) {
	r.Followers = nil
	for _, id := range ids {
		r.Followers = append(r.Followers, &Follower{ID: id})
	}
}

// BecomeLeader makes this node lead an epoch, which must be its own. It knows nothing of its
// followers yet. It begins with an entry, even if first is empty.
func (r *Replication) BecomeLeader(e node.Epoch, first []byte) {
	r.ObserveEpoch(e)
	r.Leads, r.Torn = true, false
	r.Log.Append(r.Epoch, first)
}

// ship sends every follower what it lacks, or a heartbeat. It is called in every turn of a leader.
func (r *Replication) ship() {}

// receiveAck learns from an answer what a follower has.
func (r *Replication) receiveAck(from node.ID, a Ack) {}

// commit commits what enough disks have. It is called in every turn of a leader.
func (r *Replication) commit() {
	r.Commit(r.Log.Last().Index)
}

// FollowedAt returns a moment after which as many nodes have followed this leader as must acknowledge
// a write.
func (r *Replication) FollowedAt() time.Duration { return r.Now }
