package raftrules

import (
	"cmp"
	"fmt"
	"slices"

	"zeyrho/harness/judge/raft/raftwatch"
)

// The moves in this file belong to played voters and followers: they answer the node's messages.

// startForElection starts the node for a rule about elections.
func (c *conversation) startForElection() {
	c.skipUnlessPrerequisite(c.holdsElections, "elections")
	c.startAsFollower()
}

// awaitElection waits for a RequestVote of a term after the given one, and holds it.
func (c *conversation) awaitElection(after int, otherwise string) *call {
	return c.awaitRequestVote(after, otherwise, c.requireNotLeading)
}

// awaitRequestVote holds the node's first RequestVote in a term above after. It calls see for every poll until then.
func (c *conversation) awaitRequestVote(after int, otherwise string, see func(*call)) (asked *call) {
	c.awaitOrFail(otherwise, func(m *call) bool {
		see(m)
		if m.isKind(raftwatch.RequestVote) && m.Term > after {
			asked = m.hold()
		}
		return asked != nil
	})
	return asked
}

// noElectionComplaint is what a node does wrong if it stays a follower for ever.
const noElectionComplaint = "hears from no leader, but never requests a vote"

// requireNotLeading requires that m is not a leader's message, in a conversation that has granted no vote.
func (c *conversation) requireNotLeading(m *call) {
	if m != nil && m.FromLeader() {
		c.end(Broken, leadsWithoutVotesComplaint, m.Term)
	}
}

const leadsWithoutVotesComplaint = "leads term %d, although no other node has voted for it in that term"

// makeLeader makes the node the leader: by votes, or else by making it node 1.
func (c *conversation) makeLeader() {
	c.skipUnlessPrerequisite(c.replicates, "a leader that sends entries")
	if c.holdsElections {
		c.electNode()
	} else {
		c.appointLeader()
	}
}

// electNode lets the node's requests for votes arrive until it leads. The script has seen to it that its log
// is good enough.
func (c *conversation) electNode() {
	c.startAsFollower()
	c.leader, c.nodeLeads = nil, false
	asked := c.term           // the latest term in which the node has asked for votes
	refused := map[int]bool{} // the voters that have found its log too old
	votes := map[int][]int{}  // for each term, the played nodes that have granted their votes
	var latest *call
	c.awaitOrExplain(func() string { return c.explainNoHeartbeat(latest, votes) }, func(m *call) bool {
		latest = cmp.Or(m, latest)
		if m.isKind(raftwatch.RequestVote) {
			asked = max(asked, m.Term)
			if m.answer() {
				votes[m.Term] = append(votes[m.Term], m.to)
			} else if m.Term > c.term && m.reply.Term == m.Term {
				refused[m.to] = true
			}
			c.skipUnlessPrerequisite(c.clusterSize-len(refused) >= c.firstPeer().quorum(), "a candidate that keeps its log, and says where it ends")
		}
		if m != nil && m.FromLeader() && m.Term == c.term { // it has carried on after a restart, which does no harm
			c.peer(m.to).observeTerm(c.term + 1)
		}
		if m != nil && m.FromLeader() && m.Term > c.term && m.Term >= asked {
			c.term, c.nodeLeads = m.Term, true
		}
		return c.nodeLeads
	})
}

// explainNoHeartbeat says what the node has done instead of leading a new term. m is its latest message, or nil. No
// message shows a node's role, so one that has the votes and stops asking is taken to lead.
func (c *conversation) explainNoHeartbeat(m *call, votes map[int][]int) string {
	if m == nil {
		return noElectionComplaint
	}
	if m.FromLeader() {
		return fmt.Sprintf("acts as the leader of term %d, and never leads a later one", m.Term)
	}
	hasQuorum := 1+c.countPeers(func(p *peer) bool { return slices.Contains(votes[m.Term], p.id) }) >= c.firstPeer().quorum()
	if !hasQuorum || len(votes) > 1 {
		return "asks for votes, but never sends a heartbeat, although the others grant every vote that they may"
	}
	c.nodeLeads = true
	return fmt.Sprintf("gets the votes of a quorum in term %d, and then sends nothing, not even a heartbeat", m.Term)
}

// appointLeader makes the node the leader where there are no elections: it swaps numbers with node 1.
func (c *conversation) appointLeader() {
	if c.nodeID == 0 {
		c.startNode(1)
	} else {
		old := c.firstPeer()
		c.watch.RecordRestart(old.id, true)
		c.watch.RecordRestart(c.nodeID, true)
		old.id, old.matchIndex = c.nodeID, nil
		c.restartNode(1)
	}
	for _, p := range c.peers {
		p.term = 0 // such a leader has won no term
	}
	c.leader, c.nodeLeads = nil, true
}

// isFromCurrentLeader reports whether m is a message from the node as the leader of its latest term.
func (c *conversation) isFromCurrentLeader(m *call) bool {
	return m != nil && m.FromLeader() && (m.Term == c.term || !c.holdsElections)
}

// isFor reports whether m is a message from the current leader to p.
func (c *conversation) isFor(p *peer, m *call) bool { return c.isFromCurrentLeader(m) && m.to == p.id }

// commitWrite lets entries reach the first played node alone, until a write is answered. It returns that node's last entry.
func (c *conversation) commitWrite() raftwatch.Position {
	first := c.firstPeer()
	before := first.lastEntry()
	var write *request
	c.awaitOrFail("does not answer a write, although one follower acknowledges everything, which makes two disks of three", func(m *call) bool {
		if c.isFor(first, m) {
			m.answer()
		} else if m != nil && hasEntries(m) {
			m.drop()
		}
		write = c.retryWrite(write)
		return write.succeeded() && first.lastEntry() != before
	})
	return first.lastEntry()
}

// noteIfLeaderGaveUp notes an obstacle if the node has stopped leading while the script kept a quorum from replying.
func (c *conversation) noteIfLeaderGaveUp() {
	if c.nodeLeads && c.watch.Term(c.nodeID) > c.term && c.clusterSize-len(c.unanswered) < c.firstPeer().quorum() {
		c.obstacle = "your leader steps down when no quorum replies, before the situation can arise"
	}
}

// sendsNothingComplaint is what a leader does wrong if it keeps an entry to itself.
const sendsNothingComplaint = "accepts a write as the leader, but never replicates it"

// extendsFirstPeer reports whether m would make the log of the first played node longer.
func (c *conversation) extendsFirstPeer(m *call) bool {
	first := c.firstPeer()
	return c.isFor(first, m) && hasEntries(m) && first.hasEntry(m.Prev) && m.End().Index > first.lastEntry().Index
}

// awaitNewEntry waits for such a message, and holds it.
func (c *conversation) awaitNewEntry() (sent *call) {
	c.awaitOrFail(sendsNothingComplaint, func(m *call) bool {
		if c.extendsFirstPeer(m) {
			sent = m.hold()
		}
		return sent != nil
	})
	return sent
}
