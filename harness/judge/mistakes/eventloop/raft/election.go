package raft

import (
	"cmp"
	"math/rand/v2"
)

func (n *Node[A]) postponeElection() { n.ticksLeft = electionTicks + rand.N(electionTicks) }

func (n *Node[A]) majority() int { return (len(n.config.Peers)+1)/2 + 1 }

// seeTerm makes the node a follower if term is later than its own.
func (n *Node[A]) seeTerm(term int) {
	if term <= n.log.Term {
		return
	}
	if n.role == leader {
		n.abdicate()
	}
	n.role, n.log.ballot = follower, ballot{Term: term}
}

func (n *Node[A]) campaign() {
	n.role, n.log.ballot, n.granted = candidate, ballot{n.log.Term + 1, n.config.ID}, 0
	n.postponeElection()
	last := n.log.last()
	request := VoteRequest{n.log.Term, n.config.ID, last.Index, last.Term}
	for _, addr := range n.config.Peers {
		n.send(addr, "RequestVote", request, func(r *Response) {
			if r != nil && r.Success {
				n.onVote()
			}
		})
	}
	n.onVote()
}

func (n *Node[A]) onVote() {
	n.granted++
	if n.role == candidate && n.granted >= n.majority() {
		n.lead()
	}
}

func (n *Node[A]) onVoteRequest(r VoteRequest) Response {
	n.seeTerm(r.Term)
	last := n.log.last()
	free := n.log.Vote == 0 || n.log.Vote == r.CandidateID
	behind := cmp.Or(cmp.Compare(r.LastLogTerm, last.Term), cmp.Compare(r.LastLogIndex, last.Index)) < 0
	if r.Term < n.log.Term || !free || behind {
		return Response{}
	}
	n.log.Vote = r.CandidateID
	n.postponeElection()
	return Response{Success: true}
}
