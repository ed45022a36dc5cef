// Package eligible holds two exceptions to the usual rule that a voter becomes leader when a quorum votes for it.
// First, a quorum's votes are not always enough if a voter has lost the end of its log (torn.go). Second, a node
// that is being removed sometimes has to lead, although it is no longer a voter (leaving.go). The election and
// the control plane both apply these exceptions.
package eligible

import (
	"slices"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/members"
)

// An election assumes that a voter still has every entry it acknowledged. That can be false for a torn node:
// one whose log has lost its last entries. Say n1 leads term 1.n1 and commits entry 9 with n2, while n3 lags
// behind. Then n2 restarts, finds the frame of entry 9 garbled, and truncates it:
//
//	n1  … 8 9
//	n2  … 8     torn in term 1.n1
//	n3  … 8
//
// n2 would now vote for n3, and the two would overwrite entry 9. But a power failure garbles frames
// too, so ignoring every torn node would stop the store after ordinary crashes. Covers decides for which
// candidates a torn node's vote still counts. Conclusive decides which votes any other candidate needs.

// Covers reports whether a candidate is sure to have every committed entry that a torn node has lost.
// If so, the torn node's vote counts as usual. lostIn is the latest term in which that node can have
// acknowledged the lost entries. The parameter last is the candidate's last log position, and the
// parameter whole is true if the candidate has lost no entries itself.
//
// A candidate is sure to have them in two cases. Either its log ends in a term after lostIn, and so is more up to
// date than the torn log ever was. Or it led the term lostIn, and its own log is whole: a leader syncs each entry
// before sending it, so no follower had an entry that the leader lacks. Any other candidate may have missed the
// lost entries. In the example above, n2's vote counts for n1 but not for n3.
func Covers(candidate node.ID, last node.Position, whole bool, lostIn node.Term) bool {
	laterTerm := last.Term > lostIn
	wroteThem := last.Term == lostIn && lostIn.Leader() == candidate
	return laterTerm || (wroteThem && whole)
}

// Conclusive reports whether a candidate may lead with the votes of a quorum, although some nodes may have
// lost acknowledged entries that the candidate lacks (see Covers). The parameter torn lists those nodes.
//
// A vote says: "You lack nothing that I have acknowledged." A torn node cannot say that, because a
// frame that was corrupted after its sync looks exactly like one that a power failure interrupted. So
// the voters with intact logs must be a quorum by themselves. Or else every voter must have said yes,
// even one with a new disk: then no log is more up to date, and waiting would gain nothing.
//
// In the example at the top of this file, n3 has two votes but only one from an intact log, so it must wait
// for n1. If n1 has entry 9, it says no. If n1's disk has died, it says yes, and the entry is gone whoever leads.
func Conclusive(voters, votes []members.Voter, torn []node.ID) bool {
	whole := slices.DeleteFunc(slices.Clone(votes), func(v members.Voter) bool { return slices.Contains(torn, v.ID) })
	noneTorn := len(whole) == len(votes)
	return noneTorn || members.Majority(voters, whole) || unanimous(voters, votes)
}

// unanimous reports whether every voter has voted. It compares only node IDs and ignores disk IDs, so a node's
// vote counts even if its disk has been replaced.
func unanimous(voters, votes []members.Voter) bool {
	for _, voter := range voters {
		saidYes := slices.ContainsFunc(votes, func(v members.Voter) bool { return v.ID == voter.ID })
		if !saidYes {
			return false
		}
	}
	return true
}
