package raftrules

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/judge/raft/raftwatch"
)

// This file lets a node lead, and keeps what it sends. A follower that is sent the same must end up with the same
// store, whatever has happened to it in between.

// leaderLog is the log of a leader, its snapshots, and the store that they lead to.
type leaderLog struct {
	entries   []raftwatch.Position // from index 1 on
	snapshots []raftwatch.Message  // in order
	items     items

	entryBodies    map[raftwatch.Position]json.RawMessage
	snapshotBodies map[raftwatch.Position]json.RawMessage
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

	c.loses = c.keepSecondPeerEmpty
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

	writes := 20
	if c.Stage >= 6 {
		writes = entriesPastCut + 10
	}
	l.write(c, &written, writerCount, writes)
	l.items = c.listItems(func(m *call) { l.follow(c, m) })
	if c.Stage >= 6 {
		l.awaitLatestSnapshot(c)
	}
	l.snapshots = slices.DeleteFunc(l.snapshots, func(m raftwatch.Message) bool { return m.Last.Index > len(l.entries) })
	return l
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
				key, value := leaderWrite(n)
				c.requestUntilServed(http.MethodPut, "/kv/"+key, value)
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

// leaderWrite returns the n-th write. The first few take several sectors. Most overwrite one key, so that a snapshot is
// smaller than the log. The others show if a stretch of the log is skipped.
func leaderWrite(n int) (key, value string) {
	const long, longSize, ownKeyEvery = 6, 600, 5
	key, value = "often", fmt.Sprint("write-", n)
	switch {
	case n <= long:
		value += strings.Repeat(".", longSize)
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

// requestUntilServed repeats a client's request until it succeeds, or the conversation ends. It returns the answer's body.
func (c *conversation) requestUntilServed(method, path, body string) []byte {
	q := curl.Request{Method: method, Path: path, Body: body}
	if method == http.MethodPost {
		q.Header = curl.JSONHeader
	}
	for addr := c.clients; c.ctx.Err() == nil; time.Sleep(pollInterval) {
		if a := c.client.Send(c.ctx, q, addr); a.OK() {
			return []byte(a.Text)
		}
	}
	return nil
}

// items is what a store holds, by key.
type items map[string]item

type item struct {
	Value   string
	Version int
}

// listItems reads the node's whole store. It passes the node's messages to answer meanwhile.
func (c *conversation) listItems(answer func(*call)) items {
	body := c.awaitServed("does not answer a read", http.MethodGet, "/kv?limit=100", "", answer)
	var page struct {
		Items []struct {
			Key     string
			Value   []byte
			Version int
		}
	}
	c.require(json.Unmarshal(body, &page) == nil, "answers GET /kv with %.60q", body)
	all := items{}
	for _, it := range page.Items {
		all[it.Key] = item{string(it.Value), it.Version}
	}
	return all
}

// awaitServed is requestUntilServed for the goroutine that speaks. It passes the node's messages to answer.
func (c *conversation) awaitServed(otherwise, method, path, body string, answer func(*call)) []byte {
	served := make(chan []byte, 1)
	c.tasks.Go(func() { served <- c.requestUntilServed(method, path, body) })
	c.awaitOrFail(otherwise, func(m *call) bool {
		answer(m)
		return len(served) > 0
	})
	return <-served
}

// requireItems requires that the node, which leads, holds want.
func (c *conversation) requireItems(complaint string, want items) {
	got := c.listItems(func(*call) {})
	c.require(maps.Equal(got, want), "serves reads, but %s: %s", complaint, got.firstDifference(want))
}

// firstDifference describes the first key that is not as wanted.
func (all items) firstDifference(want items) string {
	for _, key := range slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(all)), maps.Keys(want)))) {
		if all.describe(key) != want.describe(key) {
			return fmt.Sprintf("the key %q is %s, and must be %s", key, all.describe(key), want.describe(key))
		}
	}
	return "the end of a value is wrong"
}

func (all items) describe(key string) string {
	it, found := all[key]
	switch {
	case !found:
		return "absent"
	case it.Version == 0:
		return fmt.Sprintf("%.12q", it.Value)
	}
	return fmt.Sprintf("%.12q at version %d", it.Value, it.Version)
}
