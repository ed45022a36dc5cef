package stages

import (
	"fmt"
	"sync"
	"time"

	"zeyrho/harness/internal/judge/raft/raftwatch"
	"zeyrho/harness/internal/judge/raft/wiretap"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/text/describe"
)

// This file restarts a follower between the messages of a snapshot that travels in chunks.

// earlyRestarts is how many of a transfer's first chunks are each followed by a restart. One more comes before the last chunk.
const earlyRestarts = 3

// returnWithRestarts is a followerReturn. The follower is restarted after one chunk, then after two, and so on. The next
// chunk waits meanwhile, so the leader need not notice. A snapshot that fits into one message causes no restart.
func returnWithRestarts(c *rig.Cluster, late int) (how string) {
	if !messagesReadable(c) {
		return returnUndisturbed(c, late)
	}
	t := &transfer{to: late}
	tap(c).SetPolicy(t.fateOf)
	defer tap(c).SetPolicy(nil)
	defer t.release()
	c.Start(late)

	restarts := 0
	for limit := 2 * time.Second; t.awaitRestart(c.R, limit+c.R.Slack()); limit = rig.OpTimeout {
		c.R.RecordFault(rig.NodeName(late), "kill -9 between two messages of a snapshot, and a restart")
		c.Node(late).Kill()
		c.Start(late)
		restarts++
		t.release()
	}
	if restarts == 0 {
		recordGapIfChunksFollow(c, late)
		return ""
	}
	return fmt.Sprintf(", after %s between the messages of a snapshot,", describe.Plural(restarts, "restart"))
}

func recordGapIfChunksFollow(c *rig.Cluster, late int) {
	var once sync.Once
	tap(c).SetObserver(func(m *raftwatch.Call, _ raftwatch.Reply) {
		if m.To == late && m.Partial {
			once.Do(func() { recordGap(c.R, "the snapshot came too late for a restart between its messages") })
		}
	})
}

// transfer follows a snapshot on its way to one node. It is safe for concurrent use.
type transfer struct {
	to int

	mu       sync.Mutex
	restarts int           // how many have been asked for
	chunks   int           // how many the node has answered since its start, apart from one that was held
	held     chan struct{} // not nil while messages wait for a restart
	isOver   bool          // the node has taken the whole snapshot, or entries
}

func (t *transfer) fateOf(m *raftwatch.Call) wiretap.Fate {
	isSnapshot := m.Kind == raftwatch.InstallSnapshot
	if m.To != t.to || !isSnapshot && len(m.Entries) == 0 {
		return wiretap.Fate{}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	isEarly, isBeforeLast := t.restarts < earlyRestarts, t.restarts == earlyRestarts && !m.Partial
	if isSnapshot && t.held == nil && t.chunks > t.restarts && (isEarly || isBeforeLast) {
		t.held = make(chan struct{})
		t.restarts++
	}
	if t.held != nil {
		return wiretap.Fate{Hold: t.held}
	}
	return wiretap.Fate{OnReply: func(reply raftwatch.Reply) { t.noteReply(m, reply) }}
}

func (t *transfer) noteReply(m *raftwatch.Call, reply raftwatch.Reply) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if m.Partial {
		t.chunks++
	} else if reply.Success {
		t.isOver = true
	}
}

// awaitRestart reports whether a message waits for a restart. If the transfer has got stuck, the caller will see that.
func (t *transfer) awaitRestart(r *rig.Run, limit time.Duration) (isDue bool) {
	r.Within(limit, "", func() bool {
		t.mu.Lock()
		defer t.mu.Unlock()
		isDue = t.held != nil
		return isDue || t.isOver || t.restarts > earlyRestarts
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
