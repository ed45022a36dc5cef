//go:build solution

// Package raft elects a leader, as in Figure 2 of the Raft paper.
//
// In this solution a candidacy is a value, which names its term. Nothing ever has to end it: once the
// node's term differs, the candidacy is void.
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

// Raft is one node's part in an election.
type Raft struct {
	*replication.Replication

	cluster       Cluster
	electionTimer *Timer
	candidacy     *candidacy // the latest, or nil
}

// candidacy is a term that has no leader yet, and the nodes that have voted for this one in it.
type candidacy struct {
	term  node.Term
	votes map[node.ID]bool
}

// New returns a follower.
func New(r *replication.Replication, cluster Cluster, electionTimer *Timer) *Raft {
	return &Raft{Replication: r, cluster: cluster, electionTimer: electionTimer}
}

// Tick runs in every turn.
func (r *Raft) Tick() {
	r.electionTimer.Tick()
	if !r.electionTimer.Expired() {
		return
	}

	r.electionTimer.Reset()
	r.ObserveTerm(r.Term.Next(0))
	r.VotedFor = r.Self
	r.candidacy = &candidacy{term: r.Term, votes: map[node.ID]bool{}}
	r.cluster.Broadcast(RequestVote{Term: r.Term.Number(), CandidateID: r.Self, LastLog: r.Log.Last()})
	r.count(r.Self)
}

// HandleRequestVote answers a candidate. ObserveTerm ignores a term that is not later.
func (r *Raft) HandleRequestVote(args RequestVote) RequestVoteReply {
	r.ObserveTerm(node.NewTerm(args.Term, 0))
	isFree := r.VotedFor == 0 || r.VotedFor == args.CandidateID
	granted := args.Term == r.Term.Number() && isFree && r.IsUpToDate(args.LastLog)
	if granted {
		r.VotedFor = args.CandidateID
		r.electionTimer.Reset()
	}
	return RequestVoteReply{Term: r.Term.Number(), VoteGranted: granted}
}

// HandleRequestVoteReply takes a voter's answer.
func (r *Raft) HandleRequestVoteReply(from node.ID, reply RequestVoteReply) {
	term := node.NewTerm(reply.Term, 0)
	r.ObserveTerm(term)
	isCandidate := r.candidacy != nil && r.candidacy.term == r.Term
	if isCandidate && term == r.Term && reply.VoteGranted {
		r.count(from)
	}
}

// IsUpToDate compares the last terms, and then the lengths.
func (r *Raft) IsUpToDate(last node.Position) bool {
	own := r.Log.Last()
	return last.Term > own.Term || last.Term == own.Term && last.Index >= own.Index
}

func (r *Raft) count(voter node.ID) {
	r.candidacy.votes[voter] = true
	if r.cluster.IsMajority(r.candidacy.votes) {
		r.BecomeLeader(node.NewTerm(r.Term.Number(), r.Self), nil)
	}
}
