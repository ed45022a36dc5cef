package host

import (
	"fmt"
	"log/slog"

	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/store"
)

// roleChanges returns a function that produces a log message whenever this node becomes leader, follower or candidate.
// A node that is cut off asks for pre-votes for the same term again and again; only the first attempt is reported.
func roleChanges(n *store.Node) host05.ChangeReporter {
	leaderOrFollower := host05.RoleChanges(n.Replica)
	if n.Election() == nil {
		return leaderOrFollower
	}

	var candidacy node.Term
	return func() string {
		text := leaderOrFollower()
		had := candidacy
		candidacy = n.Election().CandidateTerm()

		switch {
		case text == "" && candidacy == had:
			return ""
		case candidacy.Number() > n.Term.Number():
			return fmt.Sprintf("timed out, and asks for pre-votes for term %d", candidacy.Number())
		case candidacy != 0:
			return fmt.Sprintf("is a candidate in term %d", candidacy.Number())
		case n.Term != 0 && n.Term.Leader() == 0:
			return fmt.Sprintf("waits for a leader in term %v", n.Term)
		case text == "": // this node is no longer a candidate
			return fmt.Sprintf("is a follower in term %v", n.Term)
		}
		return text
	}
}

// planeChanges returns a function that produces a log message whenever the control plane persists a new term.
// Unlike a server, the control plane has no role, such as leader or follower, to report.
func planeChanges(n *node.Node) host05.ChangeReporter {
	var term node.Term
	return func() string {
		if term == n.Term {
			return ""
		}
		term = n.Term
		return fmt.Sprintf("persisted term %v", term)
	}
}

// logElectionMessage logs m for -verbose, if it is part of an election or a handover.
func logElectionMessage(log *slog.Logger, m node.Message) {
	switch m.Body.(type) {
	case election.RequestVote, election.RequestVoteReply, election.TransferRequest, election.TimeoutNow:
		words := m.Body.(interface{ Describe() string }).Describe()
		log.Debug(fmt.Sprintf("%v → %v: %s", m.From, m.To, words))
	}
}
