package members

import (
	"slices"

	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/snapshot"
)

// A node that is being removed may be the only one that can lead. Say the voters are n1–n4, and n1
// removes n4 and dies. Only n4 has stored that entry:
//
//	n2, n3  … 8     voters n1, n2, n3, n4
//	n4      … 8 9   voters n1, n2, n3
//
// n2 and n3 need three votes of four, and n4 refuses them because its log is longer. So until its
// removal is committed, a leaving node may lead. Neither its vote nor its disk counts: it needs a
// quorum of the voters that its log names, n2 and n3. (Ongaro's thesis, section 4.2.2.)
//
// This file is about its short reign, in which it commits its log and does nothing else. Packages
// election and controlplane each have a leaving.go that lets it begin. All this also holds for a
// voter that is being turned into a learner.

// errLeaving is a leaving leader's answer to every request for a change. It names no leader, so the
// client tries the other nodes.
const errLeaving = replication.NotLeader(0)

// isLeaving reports whether this node leads although it is not a voter.
func (m *Members) isLeaving() bool { return m.leadsWithoutVote(m.All()) }

// leadsWithoutVote reports whether this node leads, and is not a voter among the given members. An
// empty list belongs to a new cluster, whose leader is about to name itself.
func (m *Members) leadsWithoutVote(members []snapshot.Member) bool {
	isSelf := func(member snapshot.Member) bool {
		return member.ID == m.Replica.Self && member.Disk == m.Replica.Disk
	}
	return m.Replica.Leads && len(members) > 0 && !slices.ContainsFunc(members, isSelf)
}

// refuseIfLeaving refuses w if this leader is about to step down, and reports whether it did.
func (m *Members) refuseIfLeaving(w replication.Write) bool {
	if !m.isLeaving() {
		return false
	}
	m.refuse(w, errLeaving)
	return true
}

// stepDownOnceRemoved ends a leaving node's reign when its no-op entry is committed, and with it the
// removal. A quorum of the remaining voters then has the whole log, and can elect one of its own.
func (m *Members) stepDownOnceRemoved() {
	if m.inOwnEpoch(m.Replica.Committed) {
		m.Replication.StepDown()
	}
}
