package raftrules

import (
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// Some rules forbid a node to act on a message. A node that has not got round to that message yet looks
// just like one that keeps the rule. So each such conversation ends with one of the functions in this
// file, which wait for the node to do something that shows it has had its chance.

// requireNoLeadership requires that the node does not lead a term from the given one on. The evidence is its
// next election: a node that had taken the lead would not begin one. No message of the node arrives meanwhile,
// but for its requests for votes in a term that a played node has won.
func (c *conversation) requireNoLeadership(term int, format string, args ...any) {
	c.loses = everything
	c.awaitOrFail(noSecondElectionComplaint, func(m *call) bool {
		if m != nil && m.FromLeader() && m.Term >= term {
			c.end(Broken, format, args...)
		}
		if m.isKind(raftwatch.RequestVote) && m.Term == term && c.leader != nil && c.leader.term == term {
			m.answer()
		}
		return m.isKind(raftwatch.RequestVote) && m.Term > term
	})
}

// requireNoCommitAfter requires that the leader treats no entry after index as committed, which
// includes the entry of write, if there is one.
func (c *conversation) requireNoCommitAfter(index int, write *request, although string) {
	led := false
	c.watchMessages(func(m *call) {
		if c.isFromCurrentLeader(m) {
			led = true
			c.require(m.Commit <= index, "says that entry %d is committed, although %s", m.Commit, although)
		}
		c.require(write == nil || !write.succeeded(), "told a client that its write is done, although %s", although)
	})
	c.requirePromptCommit(index, write, led)
}

// requirePromptCommit is the evidence that a watch was long enough to see a wrong commit. No message
// is lost any longer, and the leader must show a right commit after index in half that time. For a
// slower leader, the conversation is begun again with a longer watch.
//
// A leader may also give up because nobody has replied. If it led during the watch, that is evidence too.
func (c *conversation) requirePromptCommit(index int, write *request, led bool) {
	watchesClient := write != nil
	var acknowledged time.Time // when the leader was first given a reason to commit
	ownTerm := false           // whether that was an entry of its own term, which not every leader waits for
	gaveUp := false
	shown := c.happensWithin(maxWait, func(m *call) bool {
		write = c.retryWrite(write)
		gaveUp = m.isKind(raftwatch.RequestVote) && m.Term > c.term
		if !c.isFromCurrentLeader(m) {
			return gaveUp || watchesClient && write.succeeded()
		}
		own := m.End().Term == c.term
		if m.answer() && m.End().Index > index && (acknowledged.IsZero() || own && !ownTerm) {
			acknowledged, ownTerm = time.Now(), own
		}
		return m.Commit > index
	})

	took := time.Since(acknowledged)
	switch {
	case gaveUp && !led:
		c.abandonForTimer()
	case gaveUp:
	case !shown:
		c.skipUnlessPrerequisite(false, "a leader that commits")
	case acknowledged.IsZero(): // it committed too early, but only after the watch
		c.abandonAsTooSlow(2 * c.watchTime)
	case 2*took > c.watchTime:
		c.abandonAsTooSlow(took)
	}
}

// abandonAsTooSlow gives up this attempt, because the node takes that long to act on a reply.
func (c *conversation) abandonAsTooSlow(took time.Duration) {
	c.watchTime = 3 * took
	c.retryable = c.watchTime <= maxWait
	c.end(Unknown, "your node took %v to act on a reply, longer than the judge had watched it", took.Round(10*time.Millisecond))
}
