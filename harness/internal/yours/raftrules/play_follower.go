package raftrules

import "zeyrho/harness/internal/yours/raftwatch"

// The moves in this file belong to played voters and followers: they answer the node's messages.

// startForElection starts the node for a rule about elections.
func (c *conversation) startForElection() {
	c.skipUnlessPrerequisite(c.holdsElections, "elections")
	c.startAsFollower()
}

// awaitElection waits for a RequestVote of a term after the given one, and holds it.
func (c *conversation) awaitElection(after int, otherwise string) (asked *call) {
	c.awaitOrFail(otherwise, func(m *call) bool {
		c.requireNotLeading(m)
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

// electNode grants the node's requests for votes until it leads.
func (c *conversation) electNode() {
	c.startAsFollower()
	c.nodeLeads = false
	asked := c.term // the latest term in which the node has asked for votes
	c.awaitOrFail("does not become the leader, although the others grant every vote that it asks for", func(m *call) bool {
		if m.isKind(raftwatch.RequestVote) && m.Term > c.term {
			asked = max(asked, m.Term)
			m.accept()
		}
		if m != nil && m.FromLeader() && m.Term > c.term && m.Term >= asked {
			c.term, c.nodeLeads = m.Term, true
		}
		return c.nodeLeads
	})
}

// appointLeader makes the node the leader where there are no elections.
func (c *conversation) appointLeader() {
	if c.nodeID == 0 {
		c.startNode(1)
	} else {
		c.restartNode(1)
	}
	c.nodeLeads = true
}

// isFromCurrentLeader reports whether m is a message from the node as the leader of its latest term.
func (c *conversation) isFromCurrentLeader(m *call) bool {
	return m != nil && m.FromLeader() && (m.Term == c.term || !c.holdsElections)
}

// commitWrite has the first played node agree to everything until a write is answered. It returns
// the last entry that this node has acknowledged.
func (c *conversation) commitWrite() (last raftwatch.Position) {
	var write *request
	c.awaitIfUnderstood("does not answer a write, although one follower acknowledges everything, which makes two disks of three", func(m *call) bool {
		if c.isFromCurrentLeader(m) && m.to == c.firstPeer() {
			m.accept()
			if m.End().Index > last.Index {
				last = m.End()
			}
		}
		write = c.retryWrite(write)
		return write.succeeded() && last.Index > 0
	})
	return last
}

// awaitIfUnderstood is like awaitOrFail, for something that the node does only if it understands the played
// followers. If its own followers say more than the pages' do, these may not have said enough.
func (c *conversation) awaitIfUnderstood(otherwise string, done func(*call) bool) {
	defer func() {
		if c.verdict == Broken && c.repliesHaveExtraFields() && c.node.Ended() == "" {
			c.verdict, c.observed = Skipped, cannotFillInReason
		}
	}()
	c.awaitOrFail(otherwise, done)
}

const cannotFillInReason = "the judge cannot fill in the extra fields of your replies"

// ackLaterHeartbeats acknowledges a heartbeat, for a leader that sends no entries until a follower has replied.
// It loses the first few, so that with other leaders no acknowledgement is on its way when the write
// comes: that moment belongs to another rule.
func (c *conversation) ackLaterHeartbeats(heartbeat *call) {
	const few = 12
	if c.heartbeats++; c.heartbeats > few {
		heartbeat.accept()
	}
}

// sendsNothingComplaint is what a leader does wrong if it keeps an entry to itself.
const sendsNothingComplaint = "accepts a write as the leader, but never replicates it"

// awaitEntryAfter waits until the leader sends the first played node an entry after index, and holds that
// message. It acknowledges heartbeats, but no entries.
func (c *conversation) awaitEntryAfter(index int) (sent *call) {
	c.awaitOrFail(sendsNothingComplaint, func(m *call) bool {
		switch {
		case !c.isFromCurrentLeader(m) || m.to != c.firstPeer():
		case m.End().Index > index:
			sent = m.hold()
		case len(m.Entries) == 0:
			m.accept()
		}
		return sent != nil
	})
	return sent
}
