//go:build starter

package raft

// HandleRequestVote answers a candidate's request for this node's vote.
//
// EXERCISE 7.1: this version says yes to every candidate, and remembers nothing.
func (r *Raft) HandleRequestVote(args RequestVote) RequestVoteReply {
	return RequestVoteReply{Term: args.Term, VoteGranted: true}
}
