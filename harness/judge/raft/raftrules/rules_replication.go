package raftrules

import (
	"fmt"
	"net/http"
	"strconv"

	"zeyrho/harness/judge/raft/raftwatch"
)

func askKeepsEntries(c *conversation) {
	last := c.beginTermWithEntries(2)
	c.require(c.hasEntry(last), "acknowledged entry %v, but no longer has it", last)
	c.restartNode(c.nodeID)
	c.require(c.hasEntry(last), "acknowledged entry %v, but does not have it after a restart", last)
}

func askLeavesNoGaps(c *conversation) {
	c.beginNewTerm()
	c.require(c.hasEntry(c.base), "refused a heartbeat after entry %d, where its log ends", c.base.Index)
	missing := c.entry(2)
	c.require(!c.hasEntry(missing), "accepted a heartbeat after entry %d, although its log is empty", missing.Index)
	c.require(!c.sendAsLeader(c.appendRequest(missing, c.entry(3))), "accepted entry %d, although it lacks the two before it", missing.Index+1)
}

func askDuplicateCountsOnce(c *conversation) {
	const sent = "was sent two entries, and then the same and a third"
	c.beginTermWithEntries(2)
	last := c.sendEntries(c.base, c.entry(3))
	c.require(c.hasEntry(last), "%s, and lacks entry %d", sent, last.Index)
	c.require(!c.hasEntry(c.entry(4)), "%s, and claims to have an entry %d", sent, last.Index+1)
	if c.replicates { // the pages have a follower take entries before they have a leader send any
		c.requireEachEntryOnce(sent, c.sendEntries(last, c.entry(4)))
	}
}

// requireEachEntryOnce makes the node lead, and show its log up to last to a follower that lacks it. A log that takes
// its end from its last entry's Index can hold 1, 2, 1, 2, 3, and still answer every heartbeat rightly. A complaint begins with sent.
func (c *conversation) requireEachEntryOnce(sent string, last raftwatch.Position) {
	c.makeLeader()
	follower := c.secondPeer()
	places := map[int]int{} // where each entry was sent, by its own Index
	compare := func(m *call) {
		for i, body := range m.entryBodies() {
			place := m.Entries[i].Index
			index, err := strconv.Atoi(string(parseObject(body).get("index")))
			if err != nil || index == 0 || place > last.Index {
				continue
			}
			first, seen := places[index]
			c.require(!seen || first == place, "%s, and has entry %d twice: as the leader, it sends that entry again in place of entry %d", sent, index, place)
			places[index] = place
		}
	}

	var write *request
	hasShown := c.happensWithin(maxWait, func(m *call) bool {
		write = c.retryWrite(write)
		if c.isFor(follower, m) && follower.hasEntry(m.Prev) {
			compare(m)
		}
		return follower.hasEntry(last)
	})
	c.skipUnlessPrerequisite(hasShown, "a leader that sends its log to a follower that lacks it")
}

func askLateMessageRemovesNothing(c *conversation) {
	last := c.beginTermWithEntries(4)
	for n := range 2 {
		late := c.sendEntries(c.entry(n), c.entry(n+1))
		c.require(c.hasEntry(last), "no longer has entry %d, after a late message with entry %d", last.Index, late.Index)
	}
	c.sendAsLeader(heartbeat(c.entry(1), 0))
	c.require(c.hasEntry(last), "no longer has entry %d, after a late heartbeat", last.Index)
}

func askCommitsOnlyWhatItHas(c *conversation) {
	c.beginNewTerm()
	committed := c.commitUpTo(c.entry(9))
	m := c.appendRequest(c.base, c.entry(1))
	m.Commit = committed.Index
	c.require(c.sendAsLeader(m), "refused entry %d, because the leader has committed more than that", m.End().Index)
	last := c.sendEntries(m.End(), c.entry(2))
	c.require(c.sendAsLeader(heartbeat(last, committed.Index)), "refused a heartbeat, because the leader has committed more than it has sent")
}

func askLeaderSendsEntries(c *conversation) {
	c.loses = hasEntries
	if !c.replicates && !c.holdsElections {
		c.startNode(1)
		write := c.put()
		if c.sendsHeartbeats { // it leads. A 500 says only that it has waited for the commit in vain
			c.awaitOrFail("sends heartbeats, but no entry for a client's write", func(m *call) bool {
				return m != nil && hasEntries(m) || write.status() != 0 && write.status() != http.StatusInternalServerError
			})
		}
		c.happensWithin(maxWait, func(*call) bool { return write.status() != 0 })
		c.skipUnlessPrerequisite(write.succeeded(), "a leader")
		c.require(c.happensWithin(4*initialWatchTime, func(m *call) bool { return m != nil && hasEntries(m) }), "answered a write as the leader, but never replicated it")
		return
	}
	c.skipUnlessPrerequisite(c.replicates || c.sendsHeartbeats, "a leader")
	if c.holdsElections {
		c.electNode()
	} else {
		c.appointLeader()
	}
	sent := map[int]int{}
	c.awaitWhileWriting("does not send a write to both followers, and again when no reply comes", func(m *call) bool {
		if c.isFromCurrentLeader(m) && hasEntries(m) {
			sent[m.to]++
		}
		return sent[c.firstPeer().id] > 1 && sent[c.secondPeer().id] > 1
	})
}

func askGoesBackWhenRefused(c *conversation) {
	c.beginNewTerm()
	first := c.entry(1)
	c.sendEntries(c.base, c.entry(3))
	c.makeLeader()
	c.awaitWhileWriting(fmt.Sprintf("never sends entry %d to a follower whose log is empty", first.Index), func(*call) bool {
		return c.secondPeer().hasEntry(first)
	})
}

func askOneDiskIsNotEnough(c *conversation) {
	c.loses = hasEntries
	c.makeLeader()
	write := c.awaitWhileWriting(sendsNothingComplaint, func(m *call) bool {
		return c.isFromCurrentLeader(m) && hasEntries(m)
	})
	c.requireNoCommitAfter(c.base.Index, write, "no follower has acknowledged any entry")
}

func askTwoDisksAreEnough(c *conversation) {
	c.loses = everything
	c.makeLeader()
	c.commitWrite()
}

// leadWithOneWrite lets the node lead and commit a write, whose entry it returns. Later entries are lost.
func (c *conversation) leadWithOneWrite() raftwatch.Position {
	c.loses = hasEntries
	c.makeLeader()
	return c.commitWrite()
}

const needsSeveralEntries = "needs a leader that sends an entry before the previous one is acknowledged"

// acknowledgeEarlierWrite gives the leader two writes, and acknowledges a message that had left between
// them. It returns the end of that message, and the second write.
func (c *conversation) acknowledgeEarlierWrite() (acknowledged int, second *request) {
	c.put()
	early := c.awaitNewEntry()
	second = c.put()
	sendsLater := c.happensWithin(2*initialWatchTime, func(m *call) bool { return c.isFromCurrentLeader(m) && m.End().Index > early.End().Index })
	if !early.isAwaited() {
		c.skipUnlessApplicable(sendsLater, needsSeveralEntries)
		c.obstacle = "your leader stops waiting for a reply before it sends the next entry"
		c.abandonForTimer()
	}
	early.answer()
	return early.End().Index, second
}

func askCountsOnlyWhatItSent(c *conversation) {
	c.leadWithOneWrite()
	acknowledged, second := c.acknowledgeEarlierWrite()
	c.requireNoCommitAfter(acknowledged, second, "the message that a follower acknowledged was sent before that entry existed")
}

func askCommitsWhileOthersWait(c *conversation) {
	c.leadWithOneWrite()
	acknowledged, _ := c.acknowledgeEarlierWrite()
	c.awaitOrFail(fmt.Sprintf("does not commit entry %d, which a quorum has, as long as a later entry is waiting", acknowledged), func(m *call) bool {
		if c.isFor(c.firstPeer(), m) && m.End().Index <= acknowledged { // a leader that pipelines may have gone back
			m.answer()
		}
		return c.isFromCurrentLeader(m) && m.Commit >= acknowledged
	})
}

// askSendsMixedSizes keeps the second played node away while the first gets one write after another. So the second
// needs more than fits into a message. Entries are opaque, but their sizes tell them apart.
func askSendsMixedSizes(c *conversation) {
	const large, slack = 300 * kibibyte, kibibyte
	sizes := map[int]int{} // by index
	compare := func(m *call) {
		c.require(m.LeftOut == 0, "sends the entries after %v, and leaves out entry %d", m.Prev, m.LeftOut)
		for i, body := range m.entryBodies() {
			index := m.Entries[i].Index
			size, known := sizes[index]
			c.require(!known || max(size-len(body), len(body)-size) < slack, "sends %d bytes as entry %d, which had %d bytes before", len(body), index, size)
			sizes[index] = len(body)
		}
	}

	keepSecondAway := func(m *call) {
		if c.isFor(c.secondPeer(), m) && hasEntries(m) {
			m.dropAfter(initialWatchTime) // or it would be sent megabytes in vain
		} else if c.isFromCurrentLeader(m) {
			compare(m)
		}
	}

	c.leadWithOneWrite()
	c.loses = nothing
	for _, size := range []int{large, large, large, 1} {
		write := c.putOfSize(putForm, size)
		c.awaitOrFail("does not answer a large write, although one follower acknowledges everything", func(m *call) bool {
			keepSecondAway(m)
			return write.status() != 0
		})
		if !write.succeeded() { // a store may refuse a large value, but it must go on
			c.awaitAcknowledgedWrite("commits nothing after some large writes, although one follower acknowledges everything", keepSecondAway)
			c.end(Skipped, "your store answers a large write with %d", write.status())
		}
	}
	c.awaitOrFail("never sends all its entries to a follower that lags, if some of them are large", func(m *call) bool {
		if c.isFromCurrentLeader(m) {
			compare(m)
		}
		return c.secondPeer().hasEntry(c.firstPeer().lastEntry())
	})
}
