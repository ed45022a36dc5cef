//go:build solution

package main

import "time"

// PreVote tells a node whether it would get this node's vote. It changes nothing.
func (n *Node) PreVote(args RequestVoteArgs) Reply {
	n.mu.Lock()
	defer n.mu.Unlock()
	hasLeader := n.role == leader || time.Since(n.leaderSeen) < electionTimeout
	wouldVote := args.Term > n.currentTerm && n.upToDate(args)
	return Reply{Term: n.currentTerm, Success: wouldVote && !hasLeader}
}

// preVoteRound is one attempt to collect pre-votes. It is over once anything resets the election timer.
type preVoteRound struct {
	deadline time.Time // the node's deadline when the round began
	votes    int
}

// askForPreVotes begins a round. Unlike becomeCandidate, it changes neither the term nor the role.
func (n *Node) askForPreVotes() {
	n.resetElectionTimer()
	round := &preVoteRound{deadline: n.deadline}
	args := RequestVoteArgs{
		Term:        n.currentTerm + 1, // the term that it would begin
		CandidateID: myID,

		LastLogIndex: n.log.Last().Index,
		LastLogTerm:  n.log.Last().Term,
	}
	for _, p := range n.peers {
		go n.sendPreVote(p, args, round)
	}
	n.countPreVote(round) // its own
}

func (n *Node) sendPreVote(p *Peer, args RequestVoteArgs, round *preVoteRound) {
	n.mu.Lock()
	defer n.mu.Unlock()
	reply, ok := n.callWithoutLock(p, "PreVote", args) // even a refusal tells it of a later term
	sameRound := n.deadline.Equal(round.deadline) && n.currentTerm+1 == args.Term
	if ok && reply.Success && sameRound && n.role != leader {
		n.countPreVote(round)
	}
}

// countPreVote begins the election once a quorum has said that this node could win it.
func (n *Node) countPreVote(round *preVoteRound) {
	round.votes++
	if round.votes == n.quorum() {
		n.becomeCandidate()
	}
}

// checkQuorum makes a leader step down if no quorum has answered it lately.
func (n *Node) checkQuorum() {
	inTouch := 1 // the leader itself
	for _, p := range n.peers {
		if time.Since(p.answered) < 2*electionTimeout {
			inTouch++
		}
	}
	if inTouch >= n.quorum() {
		return
	}
	n.role = follower // in the same term, so it keeps its vote

	for _, done := range n.waiting { // the next leader may yet commit their entries
		done <- Result{Status: Unknown}
	}
	clear(n.waiting)
}
