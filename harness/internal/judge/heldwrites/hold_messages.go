package heldwrites

import (
	"sync"
	"time"

	"zeyrho/harness/internal/judge/raft/raftwatch"
	"zeyrho/harness/internal/judge/raft/wiretap"
)

// traffic follows the messages of a cluster, and lets the current hold choose their fates.
type traffic struct {
	mu        sync.Mutex         // also guards the hold
	last      raftwatch.Position // the latest entry that a leader has sent
	forwarded int                // how many requests were not Raft's
	installed map[int]bool       // the nodes that have accepted a snapshot
	hold      *messageHold       // nil if all messages pass
}

// listen follows the messages of tap until stop is called.
func (tr *traffic) listen(tap *wiretap.Network) (stop func()) {
	tap.SetPolicy(tr.fateOf)
	tap.SetForwardPolicy(tr.fateOfForwarded)
	tap.SetObserver(func(m *raftwatch.Call, reply raftwatch.Reply) {
		if m.Kind == raftwatch.InstallSnapshot && !m.Partial && reply.Term <= m.Term {
			tr.locked(func() { tr.installed[m.To] = true })
		}
	})
	return func() {
		tap.SetPolicy(nil)
		tap.SetForwardPolicy(nil)
	}
}

func (tr *traffic) locked(do func()) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	do()
}

// shows returns a function that evaluates condition under the lock.
func (tr *traffic) shows(condition func() bool) func() bool {
	return func() (holds bool) {
		tr.locked(func() { holds = condition() })
		return holds
	}
}

func (tr *traffic) fateOf(m *raftwatch.Call) wiretap.Fate {
	if !m.IsRaft() {
		return tr.fateOfForwarded(m.To)
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if m.FromLeader() && tr.last.Before(m.End()) {
		tr.last = m.End()
	}
	if h := tr.hold; h != nil && !h.message.isForwarded() && m.FromLeader() && m.From == h.leader {
		return h.fateOf(m)
	}
	return wiretap.Fate{}
}

func (tr *traffic) fateOfForwarded(to int) wiretap.Fate {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.forwarded++
	if h := tr.hold; h != nil && h.message.isForwarded() && to == h.leader {
		return h.catch(func() { h.caught++ })
	}
	return wiretap.Fate{}
}

// repeatAfter is when the copy of a repeated message follows.
const repeatAfter = 150 * time.Millisecond

// messageHold is the hold for a store whose messages can be read.
//
// A leader sends its first new entry at once, and may then wait for the reply. So the hold first gathers
// the writes: it loses the leader's new entries until they have grown to one for each write.
type messageHold struct {
	*test
	fault
	leader int
	base   int // the leader's last index before the writes

	writes     calls // nil until all have been started
	gathered   int   // the most new entries that the leader has sent
	resends    int   // how many messages have not added to that, although all writes were sent
	isGathered bool
	caught     int // how many writes have come as far as the message

	released, overtaken chan struct{}
	stragglers          int // late messages that have not been answered yet
}

func (t *test) holdMessages(f fault) hold {
	h := &messageHold{test: t, fault: f, leader: t.Leader, released: make(chan struct{}), overtaken: make(chan struct{})}
	t.traffic.locked(func() {
		h.base = t.traffic.last.Index
		t.traffic.hold = h
	})
	return h
}

// fateOf chooses the fate of a message from the leader.
func (h *messageHold) fateOf(m *raftwatch.Call) wiretap.Fate {
	writes := m.End().Index - h.base
	if writes > 0 && len(m.Entries) > 0 && !h.isGathered {
		h.gather(writes)
		if !h.isGathered {
			return wiretap.Fate{Lose: true}
		}
	}
	if h.message == commitNotice {
		writes = m.Commit - h.base
	}
	if writes <= 0 || !h.isGathered || h.message == entry && len(m.Entries) == 0 {
		return wiretap.Fate{}
	}
	return h.catch(func() { h.caught = max(h.caught, writes) })
}

// gather notes that the leader has sent so many new entries. It gives up if they stop growing, since a store may
// limit its messages, or put several writes into one entry.
func (h *messageHold) gather(entries int) {
	const mostResends = 8
	switch {
	case h.writes == nil:
		return
	case entries > h.gathered:
		h.gathered, h.resends = entries, 0
	case h.writes.areSent():
		h.resends++
	}
	h.isGathered = entries >= h.writes.open() || h.resends >= mostResends
}

// catch returns the fate of a request that is held, or whose reply is. It calls count, under the lock, once that is so.
func (h *messageHold) catch(count func()) wiretap.Fate {
	isLost := h.fate == lost || h.fate == leaderKilled || h.fate == allRestarted
	if h.message.isReply() {
		return wiretap.Fate{LoseReply: isLost, OnResponse: func() {
			h.traffic.locked(count)
			select {
			case <-h.released:
			case <-h.R.Ctx.Done():
			}
		}}
	}

	count()
	switch h.fate {
	case repeated:
		return wiretap.Fate{Hold: h.released, RepeatAfter: repeatAfter}
	case late:
		h.stragglers++
		return wiretap.Fate{Abandon: true, Hold: h.overtaken, OnResponse: func() { h.traffic.locked(func() { h.stragglers-- }) }}
	}
	return wiretap.Fate{Hold: h.released, Lose: isLost}
}

func (h *messageHold) await(writes calls) bool {
	h.traffic.locked(func() { h.writes = writes })
	h.within(2*time.Second, h.traffic.shows(func() bool { return h.caught > 0 || writes.haveEnded() }))
	came := h.within(300*time.Millisecond, h.traffic.shows(func() bool { return h.caught >= len(writes) }))
	h.traffic.locked(func() {
		h.hasHeldMessage = h.hasHeldMessage || h.caught > 0
		if h.message.isForwarded() { // the rivals may overtake
			h.traffic.hold = nil
		}
	})
	return came
}

func (h *messageHold) release() {
	h.traffic.locked(func() { h.traffic.hold = nil })
	close(h.released)
}

func (h *messageHold) deliverStragglers() {
	close(h.overtaken)
	h.within(time.Second, h.traffic.shows(func() bool { return h.stragglers == 0 }))
	if h.fate == repeated {
		h.R.Sleep(repeatAfter)
	}
}
