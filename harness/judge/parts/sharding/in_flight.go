package sharding

import (
	"fmt"
	"net/http"
	"sync"
	"time"

	"zeyrho/harness/judge/parts/testbed"
)

// commitDelay is how long a test keeps an entry from being committed. It is shorter than any sensible election timeout.
const commitDelay = 90 * time.Millisecond

// inFlight delays the followers' replies, so that a freeze is in the leader's log for a while before it is
// applied. Some writes arrive just before it, and others just after.
func inFlight(m *model) {
	m.start(3, 1)
	for _, name := range []string{"t", "u", "v", "w", "x", "y"} {
		m.NewNarrative()
		if m.writeAroundFreeze(name) {
			return
		}
	}
	m.Abandon("writes are in flight both before and after a freeze in the log")
}

// writeAroundFreeze moves a shard while it is written. It reports whether a write that was under way came before the
// freeze, and another after it.
func (m *model) writeAroundFreeze(name string) bool {
	const each, gap = 3, 8 * time.Millisecond
	a, b, sh := m.groups[0], m.groups[1], m.shardOf(name)
	leader := m.AwaitLeader(a)
	a.DelayReplies(commitDelay)
	m.Note(a.Name, "its followers' replies take %v, so several entries wait for a quorum", commitDelay)

	var all sync.WaitGroup
	writes, answers := make([]*write, 2*each), make([]testbed.Answer, 2*each)
	for i := range writes {
		writes[i] = putOf(fmt.Sprint(name, i+1), m.newValue())
		if i%each == each-1 {
			writes[i] = txnOf(writes[i].effect)
		}
	}
	var frozen testbed.Answer
	first := step{freeze, name, 1}
	for i, w := range writes {
		if i == each {
			all.Go(func() { frozen = m.AskNode(a, leader, first.request(nil), m.Limit()) })
			m.Sleep(2 * gap)
		}
		all.Go(func() { answers[i] = m.AskNode(a, leader, w.request, m.Limit()) })
		m.Sleep(gap)
	}
	all.Wait()
	a.DelayReplies(0)

	var before, after bool
	for i, answer := range answers {
		switch {
		case !answer.IsDefinite() || !frozen.IsDefinite(): // there was an election
			sh.unchecked = true
			return false
		case answer.OK():
			m.noteWritten(a, writes[i].effect, answer.Version)
			before = before || answer.Line.Until > frozen.Line.At
		case answer.Status == wrongGroup:
			after = after || answer.Line.At < frozen.Line.Until
		default:
			m.Fail("a answered “%s” with %s. It must carry the write out, or answer 421.", writes[i].request.Text, answer)
		}
	}
	if frozen.Status != http.StatusOK {
		m.Fail("a answered “%s” with %s. The answer must be 200.", first, frozen)
	}

	sh.moves, sh.owner, sh.last[a] = []*move{{from: a, parcel: frozen.Value}}, nil, first
	m.install(name, b)
	m.Suspect("Only the log decides whether a write comes before the freeze or after it. Check the shard when a write is applied, and pack it when the freeze is applied. On arrival, other entries may still be waiting.", func() {
		for _, w := range writes {
			m.get(b, w.effect.Keys()[0])
		}
	})
	return before && after
}
