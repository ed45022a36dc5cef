package members

import (
	"slices"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/snapshot"
)

// Voter identifies a voter by its node and by the disk that holds its votes and acknowledgements. A
// Disk of 0 matches any disk of that node.
type Voter struct {
	ID   node.ID
	Disk uint64
}

// Voters returns the current voters according to this node's log. There are none until the log has a membership entry.
func (m *Members) Voters() []Voter { return votersOf(m.All()) }

// CommitVoters returns the voters that decide a commit: more than half of them must have the entry.
// The caller must not modify the slice.
func (m *Members) CommitVoters() []Voter {
	m.refresh()
	return m.commitVoters
}

// IsVoter reports whether the given node, with the given disk, is a voter.
func (m *Members) IsVoter(id node.ID, disk uint64) bool { return has(m.Voters(), id, disk) }

// MeantToVote reports whether the given node is a voter, or will be one when it has caught up.
func (m *Members) MeantToVote(id node.ID) bool {
	return slices.ContainsFunc(m.All(), func(member snapshot.Member) bool { return member.ID == id && member.Voter })
}

// hasVotingDisk reports whether the given node is among the voters that decide a commit. It compares only node IDs, not disk IDs.
func (m *Members) hasVotingDisk(id node.ID) bool {
	return slices.ContainsFunc(m.CommitVoters(), func(v Voter) bool { return v.ID == id })
}

// Majority reports whether the given nodes include a majority of the current voters.
func (m *Members) Majority(some []Voter) bool { return Majority(m.Voters(), some) }

// Alone reports whether there is at most one voter.
func (m *Members) Alone() bool { return len(m.Voters()) <= 1 }

// votersOf returns the voters among members. The field Member.Voter only says whether a member should
// become a voter. The member actually has a vote only while the log lists its disk:
//
//	Voter   Disk
//	false   0       a learner
//	true    0       a future voter, which has yet to catch up
//	true    not 0   a voter
func votersOf(members []snapshot.Member) []Voter {
	voters := make([]Voter, 0, len(members))
	for _, member := range members {
		if member.Disk != 0 {
			voters = append(voters, Voter{member.ID, member.Disk})
		}
	}
	return voters
}

// commitVoters returns the voters that count for a commit. Normally these are just the voters. But a new cluster
// has only one voter at first. That node would be a quorum by itself, and could commit entries that no other
// node has. So while there is only one voter, the other initial members count too, whichever disks they have.
func commitVoters(members []snapshot.Member) []Voter {
	voters := votersOf(members)
	if len(voters) != 1 {
		return voters
	}

	for _, member := range members {
		if isPendingInitialVoter(member) {
			voters = append(voters, Voter{ID: member.ID})
		}
	}
	return voters
}

// isPendingInitialVoter reports whether the given member is one of the cluster's initial members, and is still waiting
// to become a voter. The log lists no address for an initial member, because the flags supply that address. So
// an empty address identifies such a member.
func isPendingInitialVoter(member snapshot.Member) bool {
	futureVoter := member.Voter && member.Disk == 0
	namedByFlags := member.Peer == ""
	return futureVoter && namedByFlags
}

// has reports whether the given node, with the given disk, is in the list of voters.
func has(voters []Voter, id node.ID, disk uint64) bool {
	return slices.ContainsFunc(voters, func(v Voter) bool {
		sameDisk := v.Disk == 0 || v.Disk == disk
		return v.ID == id && sameDisk
	})
}

// Majority reports whether the second list of nodes includes more than half of the voters, and so is a quorum.
func Majority(voters, some []Voter) bool {
	votes := 0
	for _, s := range some {
		if has(voters, s.ID, s.Disk) {
			votes++
		}
	}
	return 2*votes > len(voters)
}
