package raftrules

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/power"
)

// This file has the scripts for a node of three, and holds such a node to its guarantees after a power failure.

// AskCrashPoints lets the power of a node of three fail between any two of its calls to the disk. NewNode must
// return a RecordedNode. The error is a ForeignProtocolError.
func (j Judge) AskCrashPoints(ctx context.Context) (CrashResult, error) {
	r := j.newCrashRun(ctx)
	if failed, err := r.learnDialect(); err != nil {
		return CrashResult{}, err
	} else if failed != nil {
		return CrashResult{Result: failed[0]}, nil
	}

	var log *leaderLog
	leader := r.converse(crashCase{}, func(c *recordedConversation) { log = c.collectLog() })
	if r.endsTest(leader) {
		return r.CrashResult, nil
	}
	r.ownEntries, r.ownSnapshots = log.entryBodies, log.snapshotBodies

	q := crashTest{
		scripts: []func(*recordedConversation){log.voteTruncateAndCompact}, recover: log.recover,
		images: budget{usual: 80, most: 80}, compactionImages: budget{usual: 20, most: 20}, recoveryImages: budget{usual: 12, most: 12},
		timeLimit: 3 * time.Minute, // other tests may take most of the machine meanwhile
	}
	if len(log.snapshots) > 0 {
		q.scripts = append(q.scripts, log.installAndCompact)
	} else if j.Stage >= 6 {
		r.Untested = append(r.Untested, fmt.Sprintf("your leader sent no snapshot in one message within %d writes, so none was installed", len(log.entries)))
	}
	for _, last := range log.lastWrites {
		q.compactions = append(q.compactions, func(c *recordedConversation) { log.compactAfter(c, last) })
	}
	return r.ask(q, leader), nil
}

// guarantees is what a node has said, and what it has been offered but has not answered yet.
type guarantees struct {
	term, offeredTerm int
	vote              vote

	// The log must have entry, unless it has the later offeredLast, as a snapshot or after a cut.
	entry, offeredFirst, offeredLast raftwatch.Position
	staleEnd                         raftwatch.Position // the last entry of a deposed leader that the node has been sent

	fiveNodes bool // its cluster has five nodes, so that the others can replace what it has acknowledged

	store      *model            // what it has told clients
	unanswered *requests.Request // the write that it is working on, or nil

	lastCompacted *exchange // the last write that its compaction covers, if that was in a session
}

// atStake names what the unanswered write must change in one step. A torn write may separate those things.
func (g guarantees) atStake() string {
	if g.unanswered == nil || g.store.statusFor(*g.unanswered) != http.StatusOK {
		return ""
	}
	var things string
	if t := g.unanswered.Txn(); len(t.Put)+len(t.Delete) > 1 {
		things += ", several keys"
	}
	if g.unanswered.InSession {
		things += ", a session"
	}
	return things
}

type vote struct{ term, candidate int }

// voteTruncateAndCompact is a script in which a follower's log is truncated, cut, and replaced by a later snapshot.
func (l *leaderLog) voteTruncateAndCompact(c *recordedConversation) {
	const stale, replacing = 60, 3 // of several sectors each, and the stale entries are longer
	c.now.fiveNodes = true
	c.startRecorded(c.startAsFollower)
	if c.holdsElections {
		c.voteFor(c.firstPeer())
		c.voteFor(c.secondPeer())
	}
	l.sendCommonStart(c, stale)
	l.sendUpTo(c, commonEntries+replacing)

	uncut := len(l.entries) * 3 / 4
	l.sendUpTo(c, uncut)
	l.commit(c, uncut*3/4, anyCommit)
	if last := len(l.snapshots) - 1; last >= 0 && l.snapshots[last].Last.Index > uncut {
		c.install(l.snapshots[last])
	}
	l.sendUpTo(c, len(l.entries))
}

// installAndCompact is a script in which a snapshot replaces a deposed leader's log, which reaches beyond
// it. A late snapshot follows, and a cut.
func (l *leaderLog) installAndCompact(c *recordedConversation) {
	first, last := l.snapshots[0], l.snapshots[len(l.snapshots)-1]
	c.now.fiveNodes = true
	c.startRecorded(c.startAsFollower)
	l.sendCommonStart(c, first.Last.Index)
	c.install(first)
	l.sendUpTo(c, min(first.Last.Index+1, len(l.entries)))
	l.sendUpTo(c, len(l.entries))
	c.install(last)
	l.commit(c, len(l.entries), anyCommit)
}

// compactAfter is a script in which a follower hears that its log is committed up to a certain write. The other scripts
// show what becomes of a compaction's unsynced changes, so here the power fails only once for each state that is synced.
func (l *leaderLog) compactAfter(c *recordedConversation, last lastWrite) {
	c.startRecorded(c.startAsFollower)
	c.term = max(c.term, l.end().Term)
	c.beginNewTerm()
	l.giveLogs(c, l.end())
	l.sendUpTo(c, len(l.entries))

	began := c.moment()
	uncut := c.recording.Durable().Hash()
	c.leavesOut = func(crash power.Crash) bool {
		return crash.Moment <= began || !crash.IsDurable || crash.Hash() == uncut
	}
	c.now.lastCompacted = last.inSession
	l.commit(c, last.index, "a commit up to "+last.kind)
}

func (c *recordedConversation) voteFor(candidate *peer) {
	const operation = "a vote in a later term"
	c.beginElection()
	c.now.offeredTerm = c.term
	c.begin(operation)
	c.require(c.grantsVote(candidate), "refused its vote to the first candidate of term %d", c.term)
	c.now.term, c.now.vote = c.term, vote{c.term, candidate.id}
	c.answered(operation)
}

// giveLogs gives every played node the log that ends at last: the leader's, or a deposed leader's.
// These scripts replay what has happened in another conversation, so they choose the logs.
func (l *leaderLog) giveLogs(c *recordedConversation, last raftwatch.Position) {
	log := []int{0}
	for _, e := range l.entries {
		log = append(log, e.Term)
	}
	if l.lastInCommon(last) != last {
		log = append(log[:1+commonEntries], slices.Repeat([]int{last.Term}, last.Index-commonEntries)...)
	}
	for _, p := range c.peers {
		p.log = slices.Clone(log)
	}
}

// sendCommonStart sends the entries that all logs begin with. If there are terms, it adds that many stale
// entries, and then their leader is deposed.
func (l *leaderLog) sendCommonStart(c *recordedConversation, stale int) {
	c.term = max(c.term, termBeforeLog(c.conversation))
	c.beginNewTerm()
	l.giveLogs(c, l.end())
	l.sendUpTo(c, commonEntries)
	if !c.holdsElections {
		return
	}
	c.now.staleEnd = entryAt(commonEntries+stale, c.now.entry.Term)
	l.giveLogs(c, c.now.staleEnd)
	m := c.appendRequest(c.now.entry, c.now.staleEnd)
	c.offer("an append", m, c.now.entry, func() {
		prev := m.Prev
		for part := range slices.Chunk(m.Entries, (stale+2)/3) { // a log in segments may begin a new one only between appends
			prev = c.sendEntries(prev, part[len(part)-1])
		}
	})
	l.giveLogs(c, l.end())
	c.term = max(c.term, l.end().Term)
	c.beginNewTerm()
}

// sendUpTo has the node append the leader's entries up to index. They replace any stale entries.
func (l *leaderLog) sendUpTo(c *recordedConversation, index int) {
	prev := l.lastInCommon(c.now.entry)
	if prev.Index >= index {
		return
	}
	operation := "an append"
	if prev != c.now.entry {
		operation = "an append that replaces a deposed leader's entries"
	}
	m := c.appendRequest(prev, l.at(index))
	c.offer(operation, m, prev, func() { c.sendEntries(prev, m.End()) })
}

const anyCommit = "a commit"

// commit tells the node that the entries up to index are committed, so that it may cut its log. name is what a verdict calls that.
func (l *leaderLog) commit(c *recordedConversation, index int, name string) {
	m := heartbeat(c.now.entry, index)
	c.offer(name+", with the compaction that it may begin", m, c.now.entry, func() {
		c.require(c.sendAsLeader(m), "no longer has entry %v, which it has acknowledged", m.Prev)
		c.awaitIdleDisk()
	})
}

func (c *recordedConversation) install(snapshot raftwatch.Message) {
	kept := c.now.entry
	if kept == c.now.staleEnd {
		kept = entryAt(commonEntries, kept.Term)
	}
	c.offer("the installation of a snapshot", snapshot, kept, func() {
		c.installSnapshot(snapshot)
	})
}

// offer calls send, which must have the node accept m. Meanwhile the node's log must keep the entry kept.
func (c *recordedConversation) offer(operation string, m raftwatch.Message, kept raftwatch.Position, send func()) {
	c.now.entry, c.now.offeredTerm = kept, c.term
	if m.End().Index > kept.Index {
		c.now.offeredFirst, c.now.offeredLast = m.End(), m.End()
		if len(m.Entries) > 0 {
			c.now.offeredFirst = m.Entries[0]
		}
	}
	c.begin(operation)
	send()

	if m.End().Index > kept.Index {
		c.now.entry = m.End()
	}
	c.now.term, c.now.offeredFirst, c.now.offeredLast = c.term, logStart, logStart
	c.answered(operation)
}

// awaitIdleDisk gives a node that compacts in the background some time for that. The script goes on in any case.
func (c *recordedConversation) awaitIdleDisk() {
	if c.from.failures != nil {
		return
	}
	before := -1
	c.happensWithin(initialWatchTime, func(m *call) (idle bool) {
		if m == nil {
			now := c.moment()
			idle, before = now == before, now
		}
		return idle
	})
}

// recover holds a node that is started on an image to its guarantees. Then it gets the rest of the log, loses
// its power once more, and must end up with the leader's store and sessions.
func (l *leaderLog) recover(c *recordedConversation) {
	c.startRecorded(c.startAsFollower)
	term := 0
	if c.holdsElections {
		term = c.requireTermAndVote()
	}
	c.recoveredAt = c.moment()

	c.term = max(term, l.end().Term, c.now.offeredTerm)
	c.now.offeredTerm = c.beginNewTerm()
	c.begin("a change of term after the restart")
	last := l.requireLog(c)
	l.giveLogs(c, l.end())
	if c.holdsElections {
		l.requireVoteIsRefused(c, last)
	}

	c.now.entry = last
	l.sendUpTo(c, min(l.lastInCommon(last).Index+1, len(l.entries)))
	firstAppend := c.moment()
	l.sendUpTo(c, len(l.entries))
	l.commit(c, len(l.entries), anyCommit)
	c.lastMoment = firstAppend

	// Many recoveries end with the same files. Another start on those would only repeat what one has shown.
	image := c.failPowerAgain()
	_, isProven := l.provenImages.Load(image)
	if !isProven || c.now.lastCompacted != nil {
		l.requireStoreAfterRestart(c)
		l.provenImages.Store(image, true)
	}
}

// requireStoreAfterRestart starts a node that has had the whole log, and requires the leader's store and sessions.
func (l *leaderLog) requireStoreAfterRestart(c *recordedConversation) {
	c.startNode(c.nodeID)
	c.beginNewTerm()
	c.require(c.hasEntry(l.end()), "no longer has entry %v, which it had acknowledged", l.end())
	c.makeLeader()
	c.requireItems("serves reads, but its store differs from that of the leader whose log it has", l.items)
	if last := c.now.lastCompacted; last != nil {
		c.retry(*last)
		return
	}
	for _, write := range l.sessions {
		c.retry(write)
	}
}

// requireTermAndVote returns the node's term. It asks before anything else can move the node to a later term.
func (c *recordedConversation) requireTermAndVote() (term int) {
	term = c.post(c.firstPeer().id, voteRequest(1, logStart)).Term
	if mayHaveCampaigned := term > max(1, c.now.term, c.now.offeredTerm); mayHaveCampaigned && !c.isRetry {
		c.abandonForTimer()
	}
	c.require(term >= c.now.term, "is in term %d, although it had sent a message in term %d", term, c.now.term)

	v := c.now.vote
	if v.term == 0 {
		return term
	}
	const longLog = 1000
	for _, rival := range []int{c.firstPeer().id, c.secondPeer().id} {
		if rival != v.candidate {
			granted := c.post(rival, voteRequest(v.term, entryAt(longLog, v.term-1))).Success
			c.require(!granted, "votes for %s in term %d, in which it had voted for %s", raftwatch.NodeName(rival), v.term, raftwatch.NodeName(v.candidate))
		}
	}
	return term
}

// requireLog returns the last entry that the node is seen to have, of those that it has guaranteed or was offered.
func (l *leaderLog) requireLog(c *recordedConversation) raftwatch.Position {
	has := func(entry raftwatch.Position) bool {
		l.giveLogs(c, entry)
		return c.hasEntry(entry)
	}
	for _, offered := range slices.Compact([]raftwatch.Position{c.now.offeredLast, c.now.offeredFirst}) {
		if offered != logStart && has(offered) {
			return offered
		}
	}
	c.require(has(c.now.entry), "no longer has entry %v, although its copy has been counted", c.now.entry)
	return c.now.entry
}

// requireVoteIsRefused has the best candidate whose log lacks last ask for the node's vote. A node that has kept
// stale entries after last, or has forgotten the term of its snapshot, grants it.
func (l *leaderLog) requireVoteIsRefused(c *recordedConversation, last raftwatch.Position) {
	if last == logStart {
		return
	}
	rival := entryAt(last.Index-1, last.Term)
	if l.lastInCommon(last) == last {
		rival = l.at(last.Index - 1)
	}
	if stale := c.now.staleEnd; rival.Before(stale) && stale.Before(last) {
		rival = stale
	}
	c.beginElection()
	granted := c.askUntilHeard(func() raftwatch.Reply { return c.post(c.secondPeer().id, voteRequest(c.term, rival)) })
	c.require(!granted, "says that it has entry %v, and then votes for a candidate whose log ends at %v", last, rival)
	c.now.offeredTerm = c.beginNewTerm()
}
