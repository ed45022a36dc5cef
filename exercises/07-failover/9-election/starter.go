//go:build starter

// Package raft elects a leader, as in Figure 2 of the Raft paper.
//
// So far, these nodes neither become candidates nor vote.
package raft

import (
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// RequestVote is a candidate's request for a vote.
type RequestVote struct {
	Term        uint64 // the candidate's term
	CandidateID node.ID
	LastLog     node.Position // the index and the term of the candidate's last entry
}

// RequestVoteReply is the answer to a RequestVote.
type RequestVoteReply struct {
	Term        uint64 // the voter's current term
	VoteGranted bool
}

// Cluster is a node's view of the other nodes. Its messages may be lost, delayed or duplicated.
type Cluster interface {
	Broadcast(args RequestVote)             // sends args to every other node
	IsMajority(votes map[node.ID]bool) bool // reports whether votes has more than half of all nodes
}

// Raft is one node's part in an election. Add whatever else it has to remember.
type Raft struct {
	// Replication has the persistent state: Term, VotedFor and Log. Every turn syncs them to disk
	// before its messages leave.
	*replication.Replication

	cluster       Cluster
	electionTimer *Timer
}

// New returns a follower.
func New(r *replication.Replication, cluster Cluster, electionTimer *Timer) *Raft {
	return &Raft{Replication: r, cluster: cluster, electionTimer: electionTimer}
}

// Tick runs in every turn, after all messages.
func (r *Raft) Tick() {
	r.electionTimer.Reset() // this node waits for ever
}

// HandleRequestVote answers a candidate.
func (r *Raft) HandleRequestVote(args RequestVote) RequestVoteReply {
	return RequestVoteReply{Term: r.Term.Number(), VoteGranted: false}
}

// HandleRequestVoteReply takes a voter's answer.
func (r *Raft) HandleRequestVoteReply(from node.ID, reply RequestVoteReply) {}

// IsUpToDate reports whether a log that ends at last is at least as up to date as this node's.
func (r *Raft) IsUpToDate(last node.Position) bool {
	return true
}
