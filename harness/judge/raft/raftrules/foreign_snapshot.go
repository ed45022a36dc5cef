package raftrules

import (
	"slices"
	"sync"

	"zeyrho/harness/judge/raft/raftwatch"
)

// The sample snapshot comes from a cluster of three, and played leaders send it in clusters of any size. But a snapshot
// may hold the list of members, as in the Raft paper. A node that gets it then belongs to another cluster than the
// played nodes, through no fault of its own. This file finds such a store, once it seems to have broken a rule.

// sampleClusterSize is the size of the cluster that has made the sample snapshot.
const sampleClusterSize = 3

// membersProbe remembers whether the sample snapshot holds the members.
type membersProbe struct {
	sync.Mutex
	isDecided, holdsMembers bool
}

// excuseForeignSnapshot skips the rule if the list in the sample snapshot may be why the conversation has gone wrong.
func (c *conversation) excuseForeignSnapshot() {
	hasFailed := c.verdict == Broken || c.lacksPrerequisite
	if !hasFailed || !c.sentSample || c.clusterSize == sampleClusterSize || !c.holdsElections {
		return
	}
	switch holdsMembers, isDecided := c.probeSnapshotForMembers(); {
	case !isDecided:
		c.verdict, c.observed = Unknown, "the judge could not tell whether your snapshot holds the list of members"
	case holdsMembers:
		c.verdict, c.observed = Skipped, "your snapshot holds the list of members, and the judge has only one from a cluster of three"
	default:
		return
	}
	c.symptom, c.lacksPrerequisite, c.restsOnClock = symptom{}, false, false
}

// probeSnapshotForMembers gives the snapshot to a node of five. If it holds the members, n1 can win with the votes of
// n2 and n3, but n5 cannot with those of n3 and n4. Any other mistake would hit both alike.
func (s *suite) probeSnapshotForMembers() (holdsMembers, isDecided bool) {
	p := &s.membersProbe
	p.Lock()
	defer p.Unlock()
	if !p.isDecided {
		member, stranger := s.winsOnSnapshot(1, 2, 3), s.winsOnSnapshot(5, 3, 4)
		p.isDecided = member != Unknown && stranger != Unknown
		p.holdsMembers = member == Kept && stranger == Broken
	}
	return p.holdsMembers, p.isDecided
}

// winsOnSnapshot returns Kept if the node with that number installs the snapshot, and is then elected by the voters.
func (s *suite) winsOnSnapshot(id int, voters ...int) Verdict {
	c := s.newConversation(s.ctx)
	defer c.close()
	c.skipsQueue, c.clusterSize, c.drawn.nodeOffset = true, 5, id-1
	c.speak(func(c *conversation) {
		c.startOnSnapshot()
		c.awaitOrFail(noElectionComplaint, func(m *call) bool {
			if m.isKind(raftwatch.RequestVote) && slices.Contains(voters, m.to) {
				m.answer()
			}
			return m != nil && m.FromLeader()
		})
	})
	return c.verdict
}
