package raftrules

import (
	"cmp"
	"fmt"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// entriesPastCut is a number of entries after which the pages have cut the log, with room to spare.
const entriesPastCut = 200

func askLogIsCut(c *conversation) {
	c.skipUnlessPrerequisite(c.replicates, "a leader that sends entries")
	c.skipUnlessCut()
}

// skipUnlessCut ends a conversation about a log that is cut. For a store that cuts later, it has shown nothing.
func (c *conversation) skipUnlessCut() {
	<-c.snapshotTaken
	c.skipUnlessApplicable(c.cutsLog, fmt.Sprintf("your log is not compacted within %d writes", entriesPastCut))
}

func askCutKeepsUncommitted(c *conversation) {
	c.beginNewTerm()
	committed := c.commitUpTo(c.entry(entriesPastCut))
	last := c.sendEntries(c.base, c.entry(entriesPastCut+2))
	c.sendAsLeader(heartbeat(last, committed.Index))
	c.require(c.hasEntry(last), "no longer has entry %d, after entry %d was committed", last.Index, committed.Index)
	c.restartNode(c.nodeID)
	c.require(c.hasEntry(last), "no longer has entry %d, after entry %d was committed and it was restarted", last.Index, committed.Index)
	c.skipUnlessCut()
}

// writerCount is the number of clients that fill a log. Python's servers queue only five connections.
const writerCount = 5

// keepSecondPeerEmpty loses whatever would add to the log of the second played node.
func (c *conversation) keepSecondPeerEmpty(m *call) bool {
	return m.to == c.secondPeer().id && (m.isKind(raftwatch.InstallSnapshot) || hasEntries(m) && m.Prev.Index == 0)
}

// askSendsSnapshot has the first played node keep up with the leader, while the second stays empty.
func askSendsSnapshot(c *conversation) {
	if c.holdsElections { // the sample gets a late term, so that other conversations have room for earlier ones
		c.beginNewTerm()
		c.hasEntry(logStart)
	}
	c.leadWithOneWrite()
	c.loses = c.keepSecondPeerEmpty
	var lost *call
	seesSnapshot := func(m *call) bool {
		if lost == nil && c.isFor(c.secondPeer(), m) && m.isKind(raftwatch.InstallSnapshot) {
			lost = m
		}
		return lost != nil
	}
	c.fillLog(writerCount, seesSnapshot)

	c.noteCut(true, nil)
	filled := time.Now()
	c.awaitOrFail("has compacted its log, and sends no snapshot to a follower whose log is empty", func(m *call) bool {
		if !seesSnapshot(m) && c.isFromCurrentLeader(m) && c.keepSecondPeerEmpty(m) && time.Since(filled) > initialWatchTime {
			c.noteCut(false, nil)
			c.end(Skipped, "needs a compacted log")
		}
		return lost != nil
	})
	c.require(lost.Last.Index > 0 && c.firstPeer().hasEntry(lost.Last), "says that its snapshot ends at %v, but has committed no such entry", lost.Last)
	if c.snapshot == nil {
		c.snapshotLog = c.ownLog(c.firstPeer(), lost.Last.Index)
		c.learnSnapshotReply(lost)
	}
	c.noteCut(true, lost)

	c.loses = nothing
	c.awaitOrFail("does not send its snapshot again, although the first one was lost", func(m *call) bool {
		return c.isFor(c.secondPeer(), m) && m.isKind(raftwatch.InstallSnapshot)
	})
	c.awaitWhileWriting("does not continue with the entries after its snapshot, although the follower has accepted it", func(m *call) bool {
		return c.isFor(c.secondPeer(), m) && hasEntries(m) && m.answer()
	})
}

// fillLog has that many clients write until the pages would have cut the log, or enough returns true for a message.
func (c *conversation) fillLog(writers int, enough func(*call) bool) {
	writes := make([]*request, writers)
	for written := 0; written < entriesPastCut && !enough(nil); {
		before := written
		c.awaitOrFail("stops answering writes, although one follower acknowledges everything", func(m *call) bool {
			for i, write := range writes {
				if write != nil && write.succeeded() {
					written++
					write = nil
				}
				writes[i] = c.retryWrite(write)
			}
			return enough(m) || written > before
		})
	}
}

// noteCut notes whether the store cuts its log, and the snapshot if it has sent one. The first snapshot is final.
func (s *suite) noteCut(cuts bool, snapshot *call) {
	if s.snapshot != nil {
		return
	}
	s.cutsLog, s.snapshot = cuts, snapshot
	if snapshot != nil {
		s.endSampling()
	}
}

// hasWholeSnapshot waits for the store's own InstallSnapshot, and reports whether the played nodes can send it.
func (s *suite) hasWholeSnapshot() bool {
	<-s.snapshotTaken
	return s.snapshot != nil && !s.snapshot.Partial
}

// awaitSampleSnapshot waits for the store's own InstallSnapshot and returns it.
func (c *conversation) awaitSampleSnapshot() raftwatch.Message {
	c.claimNode()
	<-c.snapshotTaken
	c.skipUnlessApplicable(c.snapshot != nil, "needs a leader that sends its snapshot")
	c.skipUnlessApplicable(!c.snapshot.Partial, "needs a snapshot that fits into one message")
	return c.snapshot.Message
}

// commitSnapshot has leader commit the entries that the store's snapshot stands for. That snapshot is opaque, so
// it is the only one that played nodes can send. Those that the quorum can do without get one entry.
func (c *conversation) commitSnapshot(leader *peer) {
	c.opening = c.snapshotLog
	c.electPeerIn(leader, c.snapshot.Last.Term)
	last := c.entry(c.snapshot.Last.Index)
	for _, p := range c.peersAfter(leader) {
		c.replicateTo(p, c.entry(1))
	}
	c.commitUpTo(last)
}

// startBehindSnapshot starts the node with an empty log, below a played leader that has the store's snapshot, which it returns.
func (c *conversation) startBehindSnapshot() raftwatch.Message {
	snapshot := c.awaitSampleSnapshot()
	c.startAsFollower()
	c.commitSnapshot(c.firstPeer())
	c.beginNewTerm()
	c.base = snapshot.Last
	return snapshot
}

// startOnSnapshot starts the node with a log that is only a snapshot, of an earlier term.
func (c *conversation) startOnSnapshot() {
	snapshot := c.startBehindSnapshot()
	c.skipUnlessPrerequisite(c.sendAsLeader(snapshot) && c.hasEntry(c.base), "a follower that installs a snapshot")
}

// askSendsSnapshotJustBehindCut has the second played node stop one entry short of the place where the store cuts its log.
func askSendsSnapshotJustBehindCut(c *conversation) {
	cut := c.awaitSampleSnapshot().Last.Index
	if c.missedCut {
		cut = cmp.Or(c.measureCut(), cut)
	}
	c.beginNewTerm()
	c.replicateTo(c.secondPeer(), c.entry(max(0, cut-3)))
	c.sendEntries(logStart, c.leader.lastEntry())
	second := c.secondPeer()
	c.loses = func(m *call) bool { return m.to == second.id && m.End().Index >= cut && second.hasEntry(m.Prev) }
	c.makeLeader()

	var write *request
	committed := 0
	var pastCut time.Time // when the leader was first seen to have committed more than that
	c.awaitOrFail("sends no snapshot to a follower that lacks just the last entry that it covers", func(m *call) bool {
		if write != nil && write.succeeded() && committed <= cut {
			write = nil
		}
		write = c.retryWrite(write)
		if !c.isFromCurrentLeader(m) {
			return false
		}
		committed = max(committed, m.Commit)
		if committed > cut && pastCut.IsZero() {
			pastCut = time.Now()
		}
		keepsEntries := c.loses(m) && hasEntries(m) && !pastCut.IsZero() && time.Since(pastCut) > 2*initialWatchTime
		if keepsEntries {
			c.retryable, c.missedCut = !c.missedCut, true
			c.end(Skipped, "the judge expected your leader to compact its log at entry %d, but it kept that entry", cut)
		}
		return c.loses(m) && m.isKind(raftwatch.InstallSnapshot)
	})
}

// measureCut returns where a new leader first cuts its log if the writes come one at a time, or 0. The sample may end
// later than that: several clients wrote for it, and a leader may commit their entries at once.
func (s *suite) measureCut() (cut int) {
	c := s.newConversation(s.ctx)
	defer c.close()
	c.skipsQueue, c.yieldsSamples = true, true
	c.run(func(c *conversation) {
		c.leadWithOneWrite()
		c.loses = c.keepSecondPeerEmpty
		c.fillLog(1, func(m *call) bool {
			if cut == 0 && m.isKind(raftwatch.InstallSnapshot) {
				cut = m.Last.Index
			}
			return cut != 0
		})
	})
	return cut
}

// installSnapshot has the node accept a snapshot.
func (c *conversation) installSnapshot(snapshot raftwatch.Message) {
	c.require(c.sendAsLeader(snapshot), "refused a snapshot up to %v from the current leader, which will keep resending it", snapshot.Last)
}

func askInstallsSnapshot(c *conversation) {
	snapshot := c.startBehindSnapshot()
	c.installSnapshot(snapshot)
	c.require(c.hasEntry(snapshot.Last), "accepted a snapshot up to %v, and then refuses what follows it", snapshot.Last)
	c.require(c.readAsLeader(sampleKey).succeeded(), "accepted a snapshot, and as the leader does not find a key that is in it")
	if c.holdsElections { // otherwise it has been restarted in order to lead
		c.restartNode(c.nodeID)
		c.beginNewTerm()
		c.require(c.hasEntry(snapshot.Last), "accepted a snapshot up to %v, but does not have it after a restart", snapshot.Last)
	}
}

func askPassesOnSnapshot(c *conversation) {
	c.startOnSnapshot()
	c.makeLeader()
	c.awaitWhileWriting("was sent a snapshot, and as the leader does not send it to a follower that needs it", func(m *call) bool {
		if c.isFromCurrentLeader(m) && m.isKind(raftwatch.InstallSnapshot) {
			c.require(m.Last == c.base || m.Last.Index > c.base.Index, "was sent a snapshot up to %v, and says that it ends at %v", c.base, m.Last)
		}
		return c.lastPeer().hasEntry(c.base)
	})
}

func askLateSnapshotRemovesNothing(c *conversation) {
	snapshot := c.startBehindSnapshot()
	committed := c.commitUpTo(c.entry(1))
	last := c.sendEntries(logStart, c.entry(2))
	for range 2 { // the second time, the node may have a snapshot of its own
		c.installSnapshot(snapshot)
		c.require(c.hasEntry(last), "no longer has entry %d, after a late snapshot up to entry %d", last.Index, snapshot.Last.Index)
		c.sendAsLeader(heartbeat(last, committed.Index))
	}
}

// askSkipsCoveredEntries allows a follower to take none of the entries, if its reply says so. A leader then finds the place by another way.
func askSkipsCoveredEntries(c *conversation) {
	c.installSnapshot(c.startBehindSnapshot())
	m := c.appendRequest(c.entry(-1), c.entry(3))
	r := c.replyToLeader(m)
	c.require(!c.hasEntry(c.entry(4)), "claims to have entry %d, which was never sent", m.End().Index+1)
	if c.hasEntry(m.End()) {
		return
	}
	c.skipUnlessApplicable(r.Success, "your follower refuses a message that begins before its snapshot ends")
	c.skipUnlessApplicable(!r.MayStopShort(m, c.base.Index), "your follower takes none of the entries, and a further field of its reply may say so")
	c.end(Broken, "acknowledged entry %v, but does not have it", m.End())
}

// askSnapshotKeepsTerm has the node cut its log in a later term than that of its entries. Its request for votes shows
// the snapshot's term only if no entry follows the cut, so it must also lead a follower that needs the snapshot.
func askSnapshotKeepsTerm(c *conversation) {
	c.startForElection()
	c.drawn.commitsLater = true
	c.beginNewTerm()
	last := c.sendEntries(c.base, c.commitUpTo(c.entry(entriesPastCut)))
	c.sendAsLeader(heartbeat(last, last.Index))
	author := c.leader
	c.requireLastEntry(last)
	c.skipUnlessCut()

	c.makeLeader()
	var sent *call
	var write *request
	led := time.Now()
	c.happensWithin(maxWait, func(m *call) bool {
		if time.Since(led) > 4*initialWatchTime { // it may wait for a client, but a write might move its snapshot into its own term
			write = c.retryWrite(write)
		}
		if c.isFromCurrentLeader(m) && m.isKind(raftwatch.InstallSnapshot) {
			sent = m
		}
		return sent != nil || c.lastPeer().hasEntry(last)
	})
	c.skipUnlessApplicable(sent != nil, "your leader sent no snapshot to a follower that lacked its log")
	c.skipUnlessApplicable(sent.Last.Index <= last.Index, "your leader sent only a snapshot that ends in its own term")
	c.require(author.hasEntry(sent.Last), "says that its snapshot ends at %v, but that entry is of an earlier term", sent.Last)
}

// askSnapshotReplacesEntries ends with an election. No later leader has the replaced entries, so none can ask for them.
func askSnapshotReplacesEntries(c *conversation) {
	snapshot := c.awaitSampleSnapshot()
	c.skipUnlessPrerequisite(snapshot.Last.Term > 1, "a snapshot that keeps the term of its last entry")
	c.startForElection()
	c.electPeerIn(c.firstPeer(), snapshot.Last.Term-1)
	c.sendEntries(logStart, c.entry(snapshot.Last.Index+1))
	c.commitSnapshot(c.secondPeer())
	c.beginNewTerm()
	c.installSnapshot(snapshot)
	replaced := c.hasEntry(snapshot.Last) && c.awaitElection(c.term, noElectionComplaint).Last == snapshot.Last
	c.require(replaced, "kept its log, although its entry %d is not the snapshot's %v", snapshot.Last.Index, snapshot.Last)
}
