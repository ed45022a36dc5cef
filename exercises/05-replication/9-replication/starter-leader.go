//go:build starter

package replication

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// So far, this leader is content with its own disk and tells nobody.

// Follower is what a leader knows about another node. Add whatever you have to remember.
type Follower struct {
	ID         node.ID
	MatchIndex uint64 // its disk has the leader's log up to this index
	Disk       uint64 // the number of that disk; 0 until it has answered
	Full       bool   // whether that disk is full
	Foreign    bool   // whether that disk holds the log of another cluster
}

// leading is what a node remembers about its own term.
type leading struct{}

const heartbeat = 50 * time.Millisecond // the longest silence of a leader

// Contact returns the latest moment at which f is known to have still followed this leader, or 0 if
// it has not answered yet.
func (f *Follower) Contact() time.Duration { return 0 }

// SetFollowers sets the nodes to which the log is sent. It keeps what is known about those that
// stay.
func (r *Replication) SetFollowers(ids []node.ID) {
	r.Followers = nil
	for _, id := range ids {
		r.Followers = append(r.Followers, &Follower{ID: id})
	}
}

// BecomeLeader makes this node the leader of a term, which must be one of its own. A new leader
// knows nothing about its followers yet. It begins with an entry, even if first is empty.
func (r *Replication) BecomeLeader(term node.Term, first []byte) {
	r.ObserveTerm(term)
	r.Leads = true
	r.Torn = false
	r.Log.Append(r.Term, first)
}

// sendEntries sends every follower the entries it lacks, or a heartbeat. It is called in every turn of a
// leader.
func (r *Replication) sendEntries() {}

// receiveAck learns from an answer what a follower has.
func (r *Replication) receiveAck(from node.ID, a AppendEntriesReply) {}

// advanceCommitIndex commits the entries that a quorum has. It is called in every turn of a leader.
func (r *Replication) advanceCommitIndex() {
	r.Commit(r.Log.Last().Index)
}

// FollowedAt returns the latest moment at which a quorum still followed this leader.
func (r *Replication) FollowedAt() time.Duration { return r.Now }
