package host

import (
	"fmt"
	"slices"
	"time"

	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	host06 "zeyrho/steps/06-catchup/host"
	"zeyrho/steps/06-catchup/snapshot"
	"zeyrho/steps/07-failover/store"
)

// These are the values of the field "leaderless" in GET /status. Each says what the cluster needs in order to get a
// leader. The first is for a cluster that holds elections, and the second for one that has a control plane.
const (
	withVotes = "a quorum (more than half of the voters) must be running and able to reach each other"
	withPlane = "the control plane and a quorum (more than half of the voters) must be running and able to reach each other; with -mode any, one voter is enough"
)

func planeStatus(s host05.Status) {
	s["role"] = "plane"
	s["note"] = "chooses the leader"
	s["leaderless"] = withPlane
}

// memberStatus returns a function that adds the fields "members" and "alarm" to GET /status. The function also
// reports the roles that are new in this step: pre-candidate, candidate and learner.
func memberStatus(n *store.Node, w *watch) func(host05.Status) {
	return func(s host05.Status) {
		known := n.Members.All()
		s["members"] = describeMembers(n)
		delete(s, "voters") // the field "members" already shows who votes
		s["alarm"] = w.alarm()

		var candidacy node.Term
		s["leaderless"] = withPlane
		if n.Election() != nil {
			s["leaderless"] = withVotes
			candidacy = n.Election().CandidateTerm()
		}
		if w.waitsForLease() {
			left := (n.Lease.BoundUntil() - n.Now).Round(100 * time.Millisecond)
			s["leaderless"] = fmt.Sprintf("%s (%v to go)", w.leaseAdvice(), left)
		}

		votes := n.Members.IsVoter(n.Self, n.Disk)
		switch {
		case n.Leads, len(known) == 0, votes && candidacy == 0: // keep the role that step 05 has reported
		case votes && candidacy.Number() > n.Term.Number(): // the node wants a later term than its current one, so it is still asking for pre-votes
			s["role"] = "pre-candidate"
			s["note"] = fmt.Sprintf("asking for pre-votes for term %d", candidacy.Number())
		case votes:
			s["role"] = "candidate"
			s["note"] = "asking for votes for term " + candidacy.String()
		default:
			s["role"] = "learner"
			s["note"] = whyLearner(known, n.Self)
		}
	}
}

// describeMembers lists the members that n knows of. A node becomes a voter as soon as the membership entry is in
// the log. But this list shows the node as a voter only once that entry is committed. Until then, the leader could
// die with the only copy of the entry, and no other node would know of the new voter.
func describeMembers(n *store.Node) []host05.Status {
	return host06.DescribeMembers(n.Members.All(), n.Catchup.Snapshots.Members)
}

// whyLearner explains, for GET /status, why the given node does not vote.
func whyLearner(known []snapshot.Member, id node.ID) string {
	switch {
	case !isMember(known, id):
		return "is not a member"
	case isVoter(known, id):
		return "becomes a voter when it has caught up"
	}
	return "is not a voter"
}

// isVoter reports whether the given node is a voter, or will become one when it has caught up.
func isVoter(all []snapshot.Member, id node.ID) bool {
	return slices.ContainsFunc(all, func(m snapshot.Member) bool { return m.ID == id && m.Voter })
}

func isMember(all []snapshot.Member, id node.ID) bool {
	return slices.ContainsFunc(all, func(m snapshot.Member) bool { return m.ID == id })
}
