package main

import (
	"fmt"
	"math/rand/v2"
	"time"
)

const electionTimeout = 400 * time.Millisecond

type RequestVoteArgs struct {
	Term        int
	CandidateID int

	LastLogIndex int
	LastLogTerm  int

	Group string `json:",omitzero"` // the sender's
}

// resetElectionTimer draws lots, so that two nodes rarely become candidates at the same moment.
func (n *Node) resetElectionTimer() {
	n.deadline = time.Now().Add(electionTimeout + rand.N(electionTimeout))
}

func (n *Node) runElectionTimer() {
	for range time.Tick(tick) {
		n.mu.Lock()
		if n.role == leader {
			n.resetElectionTimer()
		} else if time.Now().After(n.deadline) {
			n.becomeCandidate()
		}
		n.mu.Unlock()
	}
}

func (n *Node) becomeCandidate() {
	n.role = candidate
	n.persist(n.currentTerm+1, myID)
	n.resetElectionTimer()
	args := RequestVoteArgs{
		Term:        n.currentTerm,
		CandidateID: myID,

		LastLogIndex: n.log.Last().Index,
		LastLogTerm:  n.log.Last().Term,

		Group: group,
	}
	for _, p := range n.peers {
		go n.sendRequestVote(p, args)
	}
	n.votes = 0
	n.countVote() // its own
}

func (n *Node) sendRequestVote(p *Peer, args RequestVoteArgs) {
	n.mu.Lock()
	defer n.mu.Unlock()
	reply, ok := n.callWithoutLock(p, "RequestVote", args)
	sameElection := n.role == candidate && n.currentTerm == args.Term
	if ok && reply.Success && sameElection {
		n.countVote()
	}
}

func (n *Node) countVote() {
	n.votes++
	if n.votes == n.quorum() {
		n.becomeLeader()
	}
}

func (n *Node) becomeLeader() {
	n.role = leader
	for _, p := range n.peers {
		p.nextIndex = n.log.Last().Index + 1
		p.matchIndex = 0 // other leaders may have changed its log
	}
}

// RequestVote gives one vote per term. Success means that the vote is granted.
func (n *Node) RequestVote(args RequestVoteArgs) Reply {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.isStranger(args.Group) {
		return Reply{}
	}
	n.observe(args.Term)
	free := n.votedFor == 0 || n.votedFor == args.CandidateID
	if args.Term < n.currentTerm || !free {
		return Reply{Term: n.currentTerm, Success: false}
	}
	if !n.upToDate(args) {
		return Reply{Term: n.currentTerm, Success: false}
	}
	n.persist(args.Term, args.CandidateID)
	n.resetElectionTimer()
	return Reply{Term: n.currentTerm, Success: true}
}

// upToDate reports whether a candidate's log is at least as up to date as ours.
// A committed entry is on a quorum, so a candidate that lacks it cannot win.
func (n *Node) upToDate(args RequestVoteArgs) bool {
	last := n.log.Last()
	if args.LastLogTerm != last.Term {
		return args.LastLogTerm > last.Term
	}
	return args.LastLogIndex >= last.Index
}

// follow accepts the sender of a message as the leader, unless its term is over.
func (n *Node) follow(term int) bool {
	if term < n.currentTerm {
		return false
	}
	n.observe(term)
	n.role = follower // a candidate in this term has lost
	n.resetElectionTimer()
	return true
}

// observe is the rule for every message: whoever sees a later term becomes a follower in it.
func (n *Node) observe(term int) {
	if term <= n.currentTerm {
		return
	}
	n.role = follower
	n.persist(term, 0)
	for _, done := range n.waiting { // the next leader may keep their entries, or replace them
		done <- Result{Status: Unknown}
	}
	clear(n.waiting)
}

// persist comes before any message: a node that forgot its vote could vote twice in a term.
func (n *Node) persist(term, votedFor int) {
	replaceFile("vote", fmt.Appendln(nil, term, votedFor))
	n.currentTerm = term
	n.votedFor = votedFor
}

func (n *Node) restoreVote() {
	data := readFile("vote")
	if data == nil { // the first start: term 0, and no vote
		return
	}
	_, err := fmt.Sscan(string(data), &n.currentTerm, &n.votedFor)
	must(err)
}
