package clustersim

import (
	"fmt"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// query is a client's read.
type query struct {
	Key   string
	Range *kv.Range // instead of Key
	Level replication.Level
	Seen  node.Position
}

// reply is a node's answer to a client.
type reply struct {
	Result kv.Result
	Opened session.ID
	Item   kv.Item
	Page   kv.Page
	replication.ReadResult
	Err error
}

// input turns a request into an input for the node. The answer comes when the turn has ended.
func (h *host) input(r *request) any {
	life, answered := h.life, false
	came := arrival{clock: h.clock.at(h.w.now), committed: h.w.invariants.most}
	h.unanswered++
	answer := func(a reply) {
		if answered {
			h.w.fail("one answer", "%v answers the same request twice", h.id)
		}
		answered = true
		h.unanswered--
		if h.life == life && h.waiting[r.id] == r {
			delete(h.waiting, r.id)
			if q, ok := r.asks.(query); ok {
				h.w.invariants.shows(h, q, a)
				h.w.invariants.justifiedRead(h, q, came, a)
			}
			h.w.answer(r, a)
		}
	}
	switch asks := r.asks.(type) {
	case machine.Request:
		if asks.OpenSession {
			asks.Tag = h.env.Uint64()
		}
		return replication.Write{Request: asks, Reply: func(a replication.Result) {
			answer(reply{Result: a.Result, Opened: a.Session, At: a.At, Err: a.Err})
		}}
	case query:
		var a reply
		return replication.Read{
			Level: asks.Level, Seen: asks.Seen, Deadline: h.clock.at(h.w.now) + 2*time.Second,
			View: func(m *machine.Machine) {
				switch {
				case r.past != nil:
					r.past.look(m, asks, &a)
				case asks.Range != nil:
					a.Page = m.Scan(*asks.Range)
				default:
					a.Item = m.Get(asks.Key)
				}
			},
			Reply: func(s replication.ReadResult) {
				if a.ReadResult = s; s.Err != nil {
					a.Err = s.Err
				}
				answer(a)
			},
		}
	}
	panic(fmt.Sprintf("a request of unknown type %T", r.asks))
}

// sizeOf returns the approximate size of a message, in bytes.
func sizeOf(m node.Message) int {
	size := 64
	if a, ok := m.Body.(replication.AppendEntries); ok {
		for _, e := range a.Entries {
			size += len(e.Record) + 8
		}
	}
	if p, ok := m.Body.(interface{ Bytes() int }); ok {
		size += p.Bytes()
	}
	return size
}
