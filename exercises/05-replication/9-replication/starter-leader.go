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
	NextIndex  uint64 // the index of the next entry to send it
	MatchIndex uint64 // it has persisted the leader's log up to this index
	Paused     bool   // whether it must get only heartbeats; package guard sets this
}

// leaderState is what a node remembers about its own term, in r.leading.
type leaderState struct{}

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
// knows nothing about its followers yet. It begins with an entry, even if record is empty.
func (r *Replication) BecomeLeader(term node.Term, record []byte) {
	r.ObserveTerm(term)
	r.Leads = true
	r.Log.Append(r.Term, record)
}

// sendEntries sends every follower the entries it lacks, or a heartbeat. It is called in every turn of a
// leader.
func (r *Replication) sendEntries() {}

// handleAppendEntriesReply learns from a reply what a follower has.
func (r *Replication) handleAppendEntriesReply(from node.ID, reply AppendEntriesReply) {}

// advanceCommitIndex commits the entries that a quorum has. It is called in every turn of a leader.
func (r *Replication) advanceCommitIndex() {
	r.Commit(r.Log.Last().Index)
}
