package raftrules

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/edgecase"
)

// This file lets a node lead, and keeps what it sends. A follower that is sent the same must end up with the same
// store, whatever has happened to it in between.

// leaderLog is the log of a leader, its snapshots, and the store that they lead to.
type leaderLog struct {
	entries   []raftwatch.Position // from index 1 on
	snapshots []raftwatch.Message  // in order
	items     items
	sessions  []exchange // the last write of each

	provenImages sync.Map // as keys, the hashes of the images on which a node has shown all that

	offered    requests.Features // what the store has accepted
	lastWrites []lastWrite

	entryBodies    map[raftwatch.Position]json.RawMessage
	snapshotBodies map[raftwatch.Position]json.RawMessage
}

// lastWrite is a write near the end of the log, which a script makes the last one before a compaction.
type lastWrite struct {
	kind      string // such as "a delete"
	index     int
	inSession *exchange // the write and its answer, if it can be retried
}

// commonEntries is how many entries the leader has in common with a deposed leader.
const commonEntries = 3

// termBeforeLog is the latest term before the common entries' term. The earlier terms are for votes.
func termBeforeLog(c *conversation) int {
	if c.holdsElections {
		return 2 * termJump
	}
	return 0
}

func (l *leaderLog) at(index int) raftwatch.Position {
	if index == 0 {
		return logStart
	}
	return l.entries[index-1]
}

func (l *leaderLog) end() raftwatch.Position { return l.at(len(l.entries)) }

// lastInCommon returns the last entry that l has in common with a log that ends at end.
func (l *leaderLog) lastInCommon(end raftwatch.Position) raftwatch.Position {
	if end.Index <= len(l.entries) && l.at(end.Index) == end {
		return end
	}
	return l.at(commonEntries)
}

// slowSyncDelay is long enough for a leader to hear from a follower before its own sync returns.
const slowSyncDelay = 100 * time.Millisecond

// collectLog is also a script: its node campaigns, and then leads with a disk that is slower than its follower's.
func (c *recordedConversation) collectLog() *leaderLog {
	l := &leaderLog{entryBodies: map[raftwatch.Position]json.RawMessage{}, snapshotBodies: map[raftwatch.Position]json.RawMessage{}}
	c.skipUnlessPrerequisite(c.holdsElections || !c.hasTerms(), "elections")
	if c.holdsElections {
		c.startRecorded(c.startAsFollower)
		c.winElection(l)
	} else {
		c.startRecorded(c.makeLeader)
	}

	c.loses, c.collected = c.keepSecondPeerEmpty, l
	var written atomic.Int64
	l.write(c, &written, 1, 1) // it may be the first of several entries
	c.recordedNode().SlowSyncs(slowSyncDelay)
	const operation = "a client's write, as a leader with one follower"
	c.begin(operation)
	before := len(l.entries)
	l.write(c, &written, 1, 2)
	c.require(len(l.entries) > before, "acknowledges a write that it has sent to no follower")
	c.now.entry = l.at(before + 1)
	c.answered(operation)
	c.recordedNode().SlowSyncs(0)

	l.write(c, &written, writerCount, longWrites)
	written.Add(int64(l.addEveryForm(c)))

	if c.Stage >= 6 {
		l.write(c, &written, writerCount, entriesPastCut+10)
		l.addLastWrites(c)
	} else {
		l.write(c, &written, writerCount, int(written.Load())+2*writerCount)
	}
	l.items = c.listItems()
	c.require(len(l.items) > 0, "lists no key, although it has acknowledged writes")
	if c.Stage >= 6 {
		l.awaitLatestSnapshot(c)
	}
	l.snapshots = slices.DeleteFunc(l.snapshots, func(m raftwatch.Message) bool { return m.Last.Index > len(l.entries) })
	return l
}

// addEveryForm adds a write of each form to the log, and returns how many writes that took. The power fails while
// followers store them. To fail during each at the node that answers it is left to the test of a single server.
func (l *leaderLog) addEveryForm(c *recordedConversation) (writes int) {
	lastMoment, answers := c.lastMoment, c.now.answers
	l.offered = c.writeEveryForm(sessionPerWrite)
	c.requireItems("holds data that contradicts its answers", c.now.store.items)
	c.lastMoment, l.sessions = lastMoment, c.now.store.sessions
	return c.now.answers - answers
}

// addLastWrites adds a write of each kind but a plain put, which is the last before every other compaction. Only a snapshot
// that holds more than the items shows what they have done. The key that is deleted has the highest version.
func (l *leaderLog) addLastWrites(c *recordedConversation) {
	lastMoment := c.lastMoment
	c.now.store = &model{items: c.listItems(), version: c.now.store.version, sessions: c.now.store.sessions}
	note := func(kind string, inSession *exchange) {
		l.lastWrites = append(l.lastWrites, lastWrite{kind, len(l.entries), inSession})
	}
	writeInSession := func(kind string, q requests.Request) {
		c.write(c.now.store.numbered(q))
		note(kind, &c.now.store.sessions[len(c.now.store.sessions)-1])
	}

	if l.offered.Txns {
		c.write(c.now.store.items.requestThatSucceeds(requests.Form{Verb: requests.Delete, InTxn: true}, 0))
		note("a transaction", nil)
	}
	newest := requests.PutOf("newest", "1")
	if l.offered.Sessions && c.openSession() {
		note("the opening of a session", nil)
		writeInSession("a put in a session", newest)
	} else {
		c.write(newest)
	}
	if l.offered.Sessions && c.openSession() {
		refused := newest
		refused.Condition = requests.IfAbsent
		writeInSession("a refused write in a session", refused)
	}
	c.write(requests.Request{Verb: requests.Delete, Key: newest.Key})
	note("a delete", nil)
	c.write(requests.PutOf("next", "1")) // its version shows how far the store had counted
	c.lastMoment = lastMoment
}

// winElection gives the node the common entries and lets it win the next election.
func (c *recordedConversation) winElection(l *leaderLog) {
	const operation = "the beginning of an election"
	c.term = termBeforeLog(c.conversation)
	c.beginNewTerm()
	l.entries = c.appendRequest(logStart, c.entry(commonEntries)).Entries
	l.sendUpTo(c, commonEntries)

	c.now.offeredTerm = c.term + 1
	c.begin(operation)
	asked := c.awaitElection(c.term, noElectionComplaint)
	c.now.term, c.now.vote = asked.Term, vote{asked.Term, c.nodeID}
	c.answered(operation)
	asked.answer()
	c.loses = everything // follow must see each entry
	c.makeLeader()
}

// write has clients write until written reaches total.
func (l *leaderLog) write(c *recordedConversation, written *atomic.Int64, clients, total int) {
	var writing atomic.Int64
	writing.Store(int64(clients))
	for range clients {
		c.tasks.Go(func() {
			defer writing.Add(-1)
			for n := int(written.Add(1)); n <= total; n = int(written.Add(1)) {
				c.requestUntilServed(requests.PutOf(leaderWrite(n)).HTTP())
			}
			written.Add(-1)
		})
	}
	for writing.Load() > 0 {
		before := written.Load()
		c.awaitOrFail("stops answering writes, although one follower acknowledges everything", func(m *call) bool {
			l.follow(c, m)
			return writing.Load() == 0 || written.Load() != before
		})
	}
}

// longWrites is how many of the first writes take several sectors.
const longWrites = 6

// leaderWrite returns the n-th write. Most overwrite one key, so that a snapshot is
// smaller than the log. The others show if a stretch of the log is skipped.
func leaderWrite(n int) (key, value string) {
	const ownKeyEvery = 5
	key, value = "often", fmt.Sprint("write-", n)
	switch {
	case n <= longWrites:
		value += strings.Repeat(".", edgecase.AboveSector)
	case n%ownKeyEvery == 0:
		key = fmt.Sprint("once-", n)
	}
	return key, value
}

// follow keeps the entries that reach the first played node, and the snapshots that are sent to the second, which stays empty.
func (l *leaderLog) follow(c *recordedConversation, m *call) {
	switch {
	case !c.isFromCurrentLeader(m):
	case c.isFor(c.firstPeer(), m) && m.isKind(raftwatch.AppendEntries):
		for i, body := range m.entryBodies() {
			if at := m.Entries[i]; at.Index == len(l.entries)+1 {
				l.entries, l.entryBodies[at] = append(l.entries, at), body
			}
		}
	case m.isKind(raftwatch.InstallSnapshot):
		isLater := len(l.snapshots) == 0 || m.Last.Index > l.snapshots[len(l.snapshots)-1].Last.Index
		if isLater && !m.Partial && m.Last.Index > commonEntries {
			l.snapshots, l.snapshotBodies[m.Last] = append(l.snapshots, m.Message), m.body
		}
	}
}

// awaitLatestSnapshot waits for what the leader sends to the empty follower now.
func (l *leaderLog) awaitLatestSnapshot(c *recordedConversation) {
	c.happensWithin(4*initialWatchTime, func(m *call) bool {
		l.follow(c, m)
		return m != nil && c.keepSecondPeerEmpty(m)
	})
}
