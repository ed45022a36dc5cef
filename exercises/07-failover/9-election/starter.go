//go:build starter

package raft

import "zeyrho/steps/05-replication/node"

// This file is the whole election. Every node runs it, and r is that node. node.go has what it is given.
//
// So far, these nodes neither become candidates nor vote. You may add methods of your own.

// Tick is called every few milliseconds.
func (r *Raft) Tick() {
	r.electionTimer.Reset() // this node waits for ever
}

// HandleRequestVote answers a candidate.
func (r *Raft) HandleRequestVote(args RequestVote) RequestVoteReply {
	return RequestVoteReply{Term: r.currentTerm(), VoteGranted: false}
}

// HandleRequestVoteReply is called with a voter's answer.
func (r *Raft) HandleRequestVoteReply(from node.ID, reply RequestVoteReply) {}

// IsUpToDate reports whether a log whose last entry is theirs is at least as up to date as this node's.
func (r *Raft) IsUpToDate(theirs node.Position) bool {
	return true
}
