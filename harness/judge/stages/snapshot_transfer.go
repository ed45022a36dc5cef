package stages

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/describe"
)

// This file restarts a follower between the messages of a snapshot that travels in chunks.

// earlyRestarts is how many of a transfer's first chunks are each followed by a restart. One more comes before the last chunk.
const earlyRestarts = 3

// returnWithRestarts is a followerReturn. The follower is restarted after one chunk, then after two, and so on. The next
// chunk waits meanwhile, so the leader need not notice. A snapshot that fits into one message causes no restart.
func (t *transfer) returnWithRestarts(c *rig.Cluster, late int) (how string) {
	if !messagesReadable(c) {
		recordUntestedIfUnreadable(c, "a snapshot travels in chunks, and restarts no follower between them")
		return returnUndisturbed(c, late)
	}
	t.run, t.from, t.to = c.R, c.Leader, late
	tap(c).SetPolicy(t.fateOf)
	tap(c).SetForwardPolicy(t.fateOfUnknown)
	defer t.close()
	c.Start(late)

	restarts := 0
	for limit := 2 * time.Second; t.awaitRestart(c.R, limit+c.R.Slack()); limit = rig.OpTimeout {
		c.Node(late).KillAsFault("kill -9 between two messages of a snapshot, and a restart")
		c.Start(late)
		restarts++
		t.release()
	}
	if restarts == 0 {
		return ""
	}
	return fmt.Sprintf(", after %s between the messages of a snapshot,", describe.Plural(restarts, "restart"))
}

// transfer follows a snapshot on its way to one node. It is safe for concurrent use.
type transfer struct {
	run      *rig.Run
	from, to int
	untested sync.Once

	mu       sync.Mutex
	restarts int             // how many have been asked for
	chunks   int             // how many the node has answered since its start, apart from one that was held
	held     chan struct{}   // not nil while messages wait for a restart
	taken    *raftwatch.Call // the whole snapshot or the entries that ended the transfer; nil until then
	hasBegun bool            // an InstallSnapshot has been sent
	isGuess  bool            // a call that is not on the pages has been counted as a chunk
	isClosed bool            // there will be no more restarts
}

// The reasons why a transfer is tested only in part.
const (
	untestedLateChunks   = "the snapshot came too late for a restart between its messages"
	untestedUnreadChunks = "your snapshot seems to travel in chunks, but not as InstallSnapshot with the paper's field Done, so the judge cannot aim its restarts between them"
)

func (t *transfer) recordUntested(what string) { t.untested.Do(func() { recordUntested(t.run, what) }) }

func (t *transfer) fateOf(m *raftwatch.Call) wiretap.MessageFate {
	isAboutVotes := strings.Contains(raftwatch.FoldName(string(m.Kind)), "vote")
	if !m.IsRaft() && !isAboutVotes {
		return t.fateOfUnknown(m.To)
	}
	isSnapshot := m.Kind == raftwatch.InstallSnapshot
	if m.To != t.to || !isSnapshot && len(m.Entries) == 0 {
		return wiretap.MessageFate{}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.hasBegun = t.hasBegun || isSnapshot
	if isSnapshot && t.continuesTaken(m) {
		t.recordUntested(untestedUnreadChunks)
	} else if isSnapshot {
		t.holdIfDue(!m.Partial)
	}
	if t.held != nil {
		return wiretap.MessageFate{Hold: t.held}
	}
	return wiretap.MessageFate{OnReply: func(reply raftwatch.Reply) { t.noteReply(m, reply) }}
}

// lackedSnapshot reports whether the node is known to have been sent nothing but entries.
func (t *transfer) lackedSnapshot() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.taken != nil && !t.hasBegun && !t.isGuess
}

// continuesTaken reports whether m brings more of a snapshot that had seemed whole.
func (t *transfer) continuesTaken(m *raftwatch.Call) bool {
	return t.taken != nil && !m.Partial && m.Term == t.taken.Term && m.Last == t.taken.Last && !bytes.Equal(m.Body, t.taken.Body)
}

// fateOfUnknown takes a call that is not on the pages for a chunk, which the leader sends or the follower fetches.
func (t *transfer) fateOfUnknown(to int) wiretap.MessageFate {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.taken != nil || to != t.to && to != t.from {
		return wiretap.MessageFate{}
	}
	t.holdIfDue(false)
	if t.held != nil {
		return wiretap.MessageFate{Hold: t.held}
	}
	return wiretap.MessageFate{OnResponse: func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.chunks++
		t.isGuess = true
	}}
}

// holdIfDue asks for a restart, if one is due before the next chunk. The caller holds t.mu.
func (t *transfer) holdIfDue(isLast bool) {
	isEarly, isBeforeLast := t.restarts < earlyRestarts, t.restarts == earlyRestarts && isLast
	isDue := t.held == nil && t.chunks > t.restarts && (isEarly || isBeforeLast)
	if !isDue {
		return
	}
	if t.isGuess {
		t.recordUntested(untestedUnreadChunks)
	}
	if !t.isClosed {
		t.held = make(chan struct{})
		t.restarts++
	} else if t.restarts == 0 {
		t.recordUntested(untestedLateChunks)
	}
}

func (t *transfer) noteReply(m *raftwatch.Call, reply raftwatch.Reply) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if m.Partial {
		t.chunks++
	} else if reply.Success {
		t.taken = m
	}
}

// awaitRestart reports whether a message waits for a restart. If the transfer has got stuck, the caller will see that.
func (t *transfer) awaitRestart(r *rig.Run, limit time.Duration) (isDue bool) {
	r.Within(limit, "", func() bool {
		t.mu.Lock()
		defer t.mu.Unlock()
		isDue = t.held != nil
		return isDue || t.taken != nil || t.restarts > earlyRestarts
	})
	return isDue
}

// release lets the waiting messages go on, if there are any.
func (t *transfer) release() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.held != nil {
		close(t.held)
	}
	t.held, t.chunks = nil, 0
}

// close ends the restarts. From now on, t only records an untested part if chunks still come.
func (t *transfer) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.held != nil {
		close(t.held)
		t.recordUntested(untestedLateChunks)
	}
	t.held, t.isClosed = nil, true
}
