package heldwrites

import (
	"sync"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
)

// traffic follows the messages of a cluster, and lets the current hold choose their fates.
type traffic struct {
	mu        sync.Mutex                 // also guards the hold
	last      raftwatch.Position         // the latest entry that a leader has sent
	forwarded int                        // how many requests were not Raft's
	installed map[int]bool               // the nodes that have accepted a snapshot
	accepted  map[int]raftwatch.Position // for each node, the end of the latest message that it accepted
	hold      *messageHold               // nil if all messages pass
	candidate int                        // if not 0, only this node's messages arrive
}

// listen follows the messages of tap until stop is called.
func (tr *traffic) listen(tap *wiretap.Network) (stop func()) {
	tap.SetPolicy(tr.fateOf)
	tap.SetForwardPolicy(tr.fateOfForwarded)
	tap.SetObserver(func(m *raftwatch.Call, reply raftwatch.Reply) {
		if m.Kind == raftwatch.InstallSnapshot && !m.Partial && reply.Term <= m.Term {
			tr.locked(func() { tr.installed[m.To] = true })
		}
		if m.FromLeader() && !m.Partial && reply.Success {
			tr.locked(func() { tr.accepted[m.To] = m.End() })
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

func (tr *traffic) lastIndex() (index int) {
	tr.locked(func() { index = tr.last.Index })
	return index
}

// shows returns a function that evaluates condition under the lock.
func (tr *traffic) shows(condition func() bool) func() bool {
	return func() (holds bool) {
		tr.locked(func() { holds = condition() })
		return holds
	}
}

func (tr *traffic) fateOf(m *raftwatch.Call) wiretap.MessageFate {
	if !m.IsRaft() {
		return tr.fateOfForwarded(m.To)
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.candidate != 0 && m.From != tr.candidate {
		return wiretap.MessageFate{Lose: true}
	}
	if m.FromLeader() && tr.last.Before(m.End()) {
		tr.last = m.End()
	}
	if h := tr.hold; h != nil && !h.message.isForwarded() && m.FromLeader() && m.From == h.leader {
		return h.fateOf(m)
	}
	return wiretap.MessageFate{}
}

func (tr *traffic) fateOfForwarded(to int) wiretap.MessageFate {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.forwarded++
	if h := tr.hold; h != nil && h.message.isForwarded() && to == h.leader {
		return h.catch(func() { h.caught++ })
	}
	return wiretap.MessageFate{}
}

// repeatAfter is when the copy of a repeated message follows.
const repeatAfter = 150 * time.Millisecond

// messageHold is the hold for a store whose messages can be read.
//
// A leader sends its first new entry at once, and may then wait for the reply. So the hold first gathers
// the writes: it loses the leader's new entries until they hold all writes.
type messageHold struct {
	*test
	fault
	leader int

	entries    newEntries
	resends    int  // how many messages have not added to them, although all writes were sent
	hasYielded bool // it has let some of the writes pass, for the sake of the others
	isGathered bool
	caught     int // how many of the new entries, or of the forwarded requests, have come as far as the message

	released, overtaken chan struct{}
	stragglers          int // late messages that have not been answered yet
}

func (t *test) holdMessages(f fault) hold {
	h := &messageHold{test: t, fault: f, leader: t.Leader, released: make(chan struct{}), overtaken: make(chan struct{})}
	t.traffic.locked(func() {
		h.entries.base = t.traffic.last.Index
		t.traffic.hold = h
	})
	return h
}

// fateOf chooses the fate of a message from the leader.
func (h *messageHold) fateOf(m *raftwatch.Call) wiretap.MessageFate {
	if m.End().Index > h.entries.base && len(m.Entries) > 0 && !h.isGathered {
		h.gather(m)
		if !h.isGathered {
			return wiretap.MessageFate{Lose: m.End().Index > h.entries.base}
		}
	}
	count := m.End().Index - h.entries.base
	if h.message == commitNotice {
		count = m.Commit - h.entries.base
	}
	if count <= 0 || !h.isGathered || h.message == entry && len(m.Entries) == 0 {
		return wiretap.MessageFate{}
	}
	return h.catch(func() { h.caught = max(h.caught, count) })
}

// gather notes the new entries of m. If they stop growing while most writes are missing, the leader may be
// keeping those for its next entry, and so the first entries pass. If they stop again, it gives up.
func (h *messageHold) gather(m *raftwatch.Call) {
	const mostResends = 8
	writes := h.entries.writes
	if writes == nil {
		return
	}
	if h.entries.add(m) {
		h.resends = 0
	} else if writes.areSent() {
		h.resends++
	}

	named := len(h.entries.namedAmong(h.entries.count))
	switch {
	case max(h.entries.count, named) >= writes.open():
		h.isGathered = true
	case h.resends < mostResends:
	case 0 < named && 2*named < writes.open() && !h.hasYielded:
		h.entries = newEntries{base: h.entries.base + h.entries.count, writes: writes}
		h.hasYielded = true
	default:
		h.isGathered = true
	}
}

// catch returns the fate of a request that is held, or whose reply is. It calls count, under the lock, once that is so.
func (h *messageHold) catch(count func()) wiretap.MessageFate {
	isLost := h.fate == lost || h.fate.endsLeader()
	if h.message.isReply() {
		return wiretap.MessageFate{LoseReply: isLost, OnResponse: func() {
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
		return wiretap.MessageFate{Hold: h.released, RepeatAfter: repeatAfter}
	case late:
		h.stragglers++
		return wiretap.MessageFate{Abandon: true, Hold: h.overtaken, OnResponse: func() { h.traffic.locked(func() { h.stragglers-- }) }}
	}
	return wiretap.MessageFate{Hold: h.released, Lose: isLost}
}

func (h *messageHold) await(writes calls) (came calls) {
	h.traffic.locked(func() { h.entries.writes = writes })
	h.R.HoldsWithin(2*time.Second, h.traffic.shows(func() bool { return h.caught > 0 || writes.haveEnded() }))
	h.R.HoldsWithin(300*time.Millisecond, h.traffic.shows(func() bool { return len(h.caughtWrites()) >= h.expected() }))
	h.traffic.locked(func() {
		came = h.caughtWrites()
		h.hasHeldMessage = h.hasHeldMessage || h.caught > 0
		if h.message.isForwarded() { // the rivals may overtake
			h.traffic.hold = nil
		}
	})
	return came
}

// caughtWrites returns the writes that have come as far as the message. If there is an entry or a request for
// each, they need not be recognised.
func (h *messageHold) caughtWrites() calls {
	if h.caught >= len(h.entries.writes) {
		return h.entries.writes
	}
	return h.entries.namedAmong(h.caught)
}

// expected returns how many writes are worth waiting for.
func (h *messageHold) expected() int {
	if h.hasYielded {
		return max(1, len(h.entries.namedAmong(h.entries.count)))
	}
	return len(h.entries.writes)
}

func (h *messageHold) release() {
	h.traffic.locked(func() { h.traffic.hold = nil })
	close(h.released)
}

func (h *messageHold) deliverStragglers() {
	close(h.overtaken)
	h.R.HoldsWithin(time.Second, h.traffic.shows(func() bool { return h.stragglers == 0 }))
	if h.fate == repeated {
		h.R.Sleep(repeatAfter)
	}
}
