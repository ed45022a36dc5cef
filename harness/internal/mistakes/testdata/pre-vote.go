package main

import "time"

// PreVote tells a node whether it would get this node's vote. It changes nothing.
func (n *Node) PreVote(args RequestVoteArgs) Reply {
	n.mu.Lock()
	defer n.mu.Unlock()
	hasLeader := n.role == leader || time.Since(n.leaderSeen) < electionTimeout
	return Reply{Term: n.currentTerm, Success: args.Term > n.currentTerm && !hasLeader && n.upToDate(args)}
}

// askForPreVotes begins an election once a quorum has said that this node could win it.
func (n *Node) askForPreVotes() {
	n.resetElectionTimer()
	round := n.deadline // whatever resets the timer ends the round
	last := n.log.Last()
	args := RequestVoteArgs{Term: n.currentTerm + 1, CandidateID: myID, LastLogIndex: last.Index, LastLogTerm: last.Term}

	granted := 0
	count := func() {
		granted++
		if granted == n.quorum() {
			n.becomeCandidate()
		}
	}
	for _, p := range n.peers {
		go func() {
			n.mu.Lock()
			defer n.mu.Unlock()
			reply, ok := n.callWithoutLock(p, "PreVote", args)
			if ok && reply.Success && n.deadline == round && n.role != leader && n.currentTerm+1 == args.Term {
				count()
			}
		}()
	}
	count()
}

// checkQuorum makes a leader step down if no quorum has answered it lately.
func (n *Node) checkQuorum() {
	inTouch := 1
	for _, p := range n.peers {
		if time.Since(p.answered) < 2*electionTimeout {
			inTouch++
		}
	}
	if inTouch >= n.quorum() {
		return
	}
	n.role = follower
	for _, done := range n.waiting {
		done <- Result{Status: Unknown}
	}
	clear(n.waiting)
}
