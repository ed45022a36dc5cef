package raftrules

import (
	"net/http"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// The conversations in this file are about logs that hold the entries of several terms. Of three nodes, a
// leader and the node are a quorum, so what they both have is never replaced. That is why many need five.

// skipUnlessEntriesHaveTerms starts the node for a rule that tells entries apart by their terms.
func (c *conversation) skipUnlessEntriesHaveTerms() {
	c.skipUnlessPrerequisite(c.entriesHaveTerms(), "entries that carry their terms")
	c.startForElection()
}

func askEntriesCarryTerms(c *conversation) {
	c.startForElection()
	old := c.beginTermWithEntries(1)
	c.makeLeader()
	c.awaitWhileWriting(sendsNothingComplaint, func(m *call) bool {
		if !c.isFromCurrentLeader(m) || !m.isKind(raftwatch.AppendEntries) {
			return false
		}
		for _, named := range append([]raftwatch.Position{m.Prev}, m.Entries...) {
			for _, is := range []raftwatch.Position{c.base, old} {
				c.require(named.Index != is.Index || is == logStart || named == is, "says that its entry %d is of term %d, but it is of term %d", is.Index, named.Term, is.Term)
			}
		}
		isNew := m.End().Index > old.Index
		c.require(!isNew || m.End().Term == c.term, "leads term %d, and gave its new entry the term %d", c.term, m.End().Term)
		return isNew && c.secondPeer().hasEntry(old)
	})
}

func askComparesPrevTerm(c *conversation) {
	old := c.beginTermWithEntries(2)
	c.electPeer(c.secondPeer())
	theirs := c.entry(2)
	c.require(!c.sendAsLeader(c.appendRequest(theirs, c.entry(3))), "accepted an entry after %v, but its own entry %d is %v", theirs, old.Index, old)
	c.require(!c.hasEntry(theirs), "accepted a heartbeat after %v, but its own entry %d is %v", theirs, old.Index, old)
}

// askReplacesEntries lets two played nodes lead in turn. Neither commits anything.
func askReplacesEntries(c *conversation) {
	c.beginNewTerm()
	common, replaced, old := c.entry(1), c.entry(2), c.entry(3)
	c.replicateTo(c.secondPeer(), common)
	c.sendEntries(c.base, old)
	c.electPeer(c.secondPeer())
	theirs := c.sendEntries(common, c.entry(2))
	for _, when := range []string{"", ", after a restart"} {
		if when != "" {
			c.restartNode(c.nodeID)
		}
		c.require(c.hasEntry(theirs), "acknowledged entry %v, but does not have it%s", theirs, when)
		c.require(!c.hasEntry(old), "still has entry %v, which followed an entry that was replaced%s", old, when)
	}

	c.sendEntries(common, replaced)
	c.require(c.hasEntry(replaced) && !c.hasEntry(old), "acknowledged entry %v in place of its last entry, and its log does not end there", replaced)
}

// requireStaleWriteIsNotApplied lets the node lead, and append a write that reaches nobody. A played leader commits
// the entry theirs in its place, and sends what tempt returns. Once the node has theirs, it leads and is asked for that write.
func (c *conversation) requireStaleWriteIsNotApplied(although string, tempt func(common, theirs raftwatch.Position)) {
	c.skipUnlessEntriesHaveTerms()
	common := c.leadWithOneWrite()
	stale := c.put()
	c.awaitNewEntry().drop()

	c.beginNewTerm()
	theirs := c.commitUpTo(c.newEntry())
	tempt(common, theirs)
	c.pause() // it may apply entries in the background
	c.sendEntries(common, theirs)
	c.sendAsLeader(heartbeat(theirs, theirs.Index))

	answered := c.happensWithin(initialWatchTime, func(*call) bool { return stale.status() != 0 })
	found := c.readAsLeader(stale.key).succeeded()
	c.skipUnlessApplicable(!found || answered || !stale.succeeded(), "your node proposes a write again once it has been replaced")
	c.require(!found, "has applied its own entry %d, which was replaced by %v, although %s", theirs.Index, theirs, although)
}

func askRefusalCommitsNothing(c *conversation) {
	c.requireStaleWriteIsNotApplied("only a message that it refused had reported that index as committed", func(_, theirs raftwatch.Position) {
		c.skipUnlessPrerequisite(!c.sendAsLeader(heartbeat(theirs, theirs.Index)), "a follower that compares terms")
	})
}

func askCommitsWhatIsVouchedFor(c *conversation) {
	c.requireStaleWriteIsNotApplied("the heartbeat had confirmed only the entry before it", func(common, theirs raftwatch.Position) {
		c.sendAsLeader(heartbeat(common, theirs.Index))
	})
}

// askCommitNeverGoesBack ends with an election, because a follower's commit index shows once it leads.
func askCommitNeverGoesBack(c *conversation) {
	c.startForElection()
	c.beginNewTerm()
	committed := c.commitUpTo(c.entry(1))
	c.sendEntries(c.base, committed)
	c.sendAsLeader(heartbeat(committed, committed.Index))
	c.sendAsLeader(heartbeat(c.base, c.base.Index))
	c.makeLeader()
	c.awaitOrFail("was told that an entry is committed, and no longer knows that as the leader", func(m *call) bool {
		return c.isFromCurrentLeader(m) && m.Commit >= committed.Index
	})
}

// askRefusalAcknowledgesNothing gives the second played node a long log of its own entries. With the first and the node, it would make a quorum.
func askRefusalAcknowledgesNothing(c *conversation) {
	c.skipUnlessEntriesHaveTerms()
	first, second := c.firstPeer(), c.secondPeer()
	c.electPeer(second)
	c.entry(termJump)
	c.electPeer(first)
	c.sendEntries(c.base, c.entry(3))
	c.loses = c.losesAllBut(first, second)
	c.makeLeader()

	const enoughProbes = 5 // some leaders send no entry until they have found where the logs match
	probes, began := 0, time.Now()
	write := c.awaitWhileWriting(sendsNothingComplaint, func(m *call) bool {
		if !c.isFor(second, m) || first.lastEntry().Term != c.term {
			return false
		}
		if second.hasEntry(m.Prev) {
			c.skipUnlessApplicable(m.End().Term != c.term, "your leader begins so far back that no follower refuses it")
			if !hasEntries(m) && time.Since(began) > 2*initialWatchTime { // some send a silent follower only heartbeats
				m.answer()
			}
			return false
		}
		probes++
		return (m.End().Term == c.term || probes >= enoughProbes) && !m.answer()
	})
	c.pause()
	c.put() // a leader counts again when its log grows
	c.requireNoCommitAfter(c.base.Index, write, "only two of five nodes have it: a third has refused it")
}

// losesAllBut lets entries reach only follower, and nothing reach silent.
func (c *conversation) losesAllBut(follower, silent *peer) func(*call) bool {
	return func(m *call) bool { return m.to == silent.id || m.to != follower.id && hasEntries(m) }
}

func askDeposedLeaderDoesNotGuess(c *conversation) {
	c.startForElection()
	c.leadWithOneWrite()
	kept := c.put()
	sent := c.awaitNewEntry()
	c.deliverToPeer(sent)
	sent.drop()
	c.loses = func(m *call) bool { return m.to == sent.to || hasEntries(m) }
	replaced := c.put()
	appended := c.happensWithin(maxWait, func(m *call) bool { return c.isFromCurrentLeader(m) && m.End().Index > sent.End().Index })
	c.skipUnlessApplicable(appended, needsSeveralEntries)

	c.loses = everything
	c.beginNewTerm()
	m := c.appendRequest(sent.End(), c.commitUpTo(c.newEntry()))
	m.Commit = m.End().Index
	c.sendAsLeader(m)
	c.awaitOrFail(noElectionComplaint, func(m *call) bool { // if it leaves them waiting, its next election shows that it has had the time
		c.require(!replaced.succeeded(), "told a client that its write is done, but another leader's entry was committed at that index")
		return replaced.status() != 0 && kept.status() != 0 || m.isKind(raftwatch.RequestVote) && m.Term > c.term
	})
	c.require(kept.status() != http.StatusServiceUnavailable, "told a client 503, which means that nothing happened, but its entry was committed")
}

// askGoneClientBlocksNobody lets a write wait until the node gives up on it, commits it after all, and deposes the node.
func askGoneClientBlocksNobody(c *conversation) {
	c.startForElection()
	c.leadWithOneWrite()
	write := c.put()
	c.awaitNewEntry().drop()
	c.happensWithin(maxWait+initialWatchTime, func(m *call) bool { // the pages give a client five seconds
		return write.status() != 0 || m.isKind(raftwatch.RequestVote) && m.Term > c.term
	})
	write.hangUp()

	c.loses, c.nodeLeads = nothing, false // it may have stepped down, which shows only at its next election
	c.awaitAcknowledgedWrite("does not answer a write, although the others grant every vote and acknowledge everything", func(m *call) {
		if m.isKind(raftwatch.RequestVote) {
			m.answer()
		}
	})
	c.beginNewTerm()
	c.hasEntry(c.base)
}

// copyToFirstPeer lets the node lead, with four entries that reach only the first played node. It returns the
// message that has brought the last of them, whose reply is still on its way.
func (c *conversation) copyToFirstPeer() (sent *call) {
	c.skipUnlessEntriesHaveTerms()
	c.beginTermWithEntries(3)
	c.loses = hasEntries
	c.makeLeader()
	c.awaitWhileWriting(sendsNothingComplaint, func(m *call) bool {
		if c.extendsFirstPeer(m) {
			sent = m
			c.deliverToPeer(m)
		}
		return sent != nil
	})
	return sent
}

// overwriteEntries has the second played node replace those entries with one of its own. Then it elects the node again,
// and gives it a write that reaches only the second. An acknowledgement from the first would make a quorum.
func (c *conversation) overwriteEntries() *request {
	second := c.secondPeer()
	c.electPeer(second)
	theirs := c.sendEntries(c.base, c.entry(1))
	c.skipUnlessPrerequisite(c.hasEntry(theirs), "a follower that replaces entries")
	c.loses = c.losesAllBut(second, c.firstPeer())
	c.makeLeader()
	return c.awaitWhileWriting(sendsNothingComplaint, func(*call) bool {
		return second.lastEntry().Term == c.term
	})
}

const oldAcknowledgement = "only two of five nodes have it: a third has acknowledged other entries, in an earlier term"

func askIgnoresOldReply(c *conversation) {
	old := c.copyToFirstPeer()
	write := c.overwriteEntries()

	// The old reply is not to blame for a commit that comes without it. Once the leader goes on from
	// its new entry, it has counted the second node's acknowledgement.
	c.happensWithin(initialWatchTime, func(m *call) bool {
		return c.isFor(c.secondPeer(), m) && m.Prev.Term == c.term
	})
	c.skipUnlessPrerequisite(!c.nodeActivity.committed && !write.succeeded(), "a new leader that forgets old acknowledgements")

	c.retryable = !old.isAwaited() // its next election may come sooner
	c.skipUnlessApplicable(old.isAwaited(), "your node stops waiting for a reply before it can be elected again")
	old.answer()
	c.requireNoCommitAfter(c.base.Index, write, oldAcknowledgement)
}

func askForgetsOldAcks(c *conversation) {
	c.copyToFirstPeer().answer()
	c.pause()
	c.requireNoCommitAfter(c.base.Index, c.overwriteEntries(), oldAcknowledgement)
}

// askFigure8 has the first played node acknowledge messages for a while, unless they have an entry of the
// leader's term. A leader that begins its term with an entry sends no others.
func askFigure8(c *conversation) {
	c.startForElection()
	old := c.beginTermWithEntries(1)
	c.loses = everything
	c.makeLeader()
	c.loses = hasEntries

	acknowledged, ownEntry := false, false
	listen := func(m *call) {
		if !c.isFromCurrentLeader(m) {
			return
		}
		c.require(m.Commit < old.Index, "leads term %d, and committed entry %v because a quorum has it", c.term, old)
		ownEntry = ownEntry || m.End().Term == c.term
		if c.isFor(c.firstPeer(), m) && m.End().Term < c.term && m.answer() {
			acknowledged = acknowledged || m.End().Index == old.Index
		}
	}
	c.happensWithin(4*c.watchTime, func(m *call) bool {
		listen(m)
		return acknowledged || ownEntry
	})
	c.skipUnlessApplicable(acknowledged || !ownEntry, "your leader begins its term with an entry, so a follower never acknowledges only earlier ones")
	c.skipUnlessApplicable(acknowledged, "your leader says nothing about its log until a client writes")
	c.watchMessages(listen)
	c.requirePromptCommit(old.Index, nil, true)
}

// askFirstReadIsFresh restarts a leader, which may forget what it has committed. When it leads again, heartbeats
// confirm that, but for a while no entry arrives.
func askFirstReadIsFresh(c *conversation) {
	c.startForElection()
	c.leadWithOneWrite()
	c.loses = nothing
	write := c.put()
	c.awaitOrFail("does not answer a second write", func(*call) bool { return write.status() != 0 })
	if !write.succeeded() {
		c.abandonForTimer()
	}

	c.restartNode(c.nodeID)
	c.loses = hasEntries
	c.makeLeader()
	read := c.get(write.key)
	c.happensWithin(c.watchTime, func(*call) bool { return read.status() != 0 })
	c.loses = nothing
	c.require(c.awaitRead(read).succeeded(), "has acknowledged a write, and as the next leader does not find its key")
}
