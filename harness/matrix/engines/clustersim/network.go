package clustersim

import (
	"errors"
	"math/rand/v2"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
)

// network carries messages between nodes, and between clients and nodes. It loses some, delivers
// some twice, and lets some overtake others.
type network struct {
	rng     *rand.Rand
	links   [maxNodes + 2][maxNodes + 2]link // from, to
	chances map[Kind]int                     // the chance of each kind of fault, in thousandths
}

// link is one direction of the connection between two nodes.
type link struct {
	cut  int           // how many faults cut it
	slow int           // how many times as long messages take; 0 means normal speed
	last time.Duration // the arrival time of the last message
	turn time.Duration // the time of the turn that sent the last message
	gone bool          // all messages of that turn are lost
}

// Message delays. Most messages take about a millisecond, a few take ten, and late ones take up to
// half a second.
const (
	fastest  = 200 * time.Microsecond
	usual    = time.Millisecond
	lateness = 500 * time.Millisecond
)

// delay draws a delay. The fault late, if it strikes, makes it longer.
func (n *network) delay(late Kind) time.Duration {
	d := fastest + time.Duration(n.rng.Int64N(int64(usual)))
	if n.rng.IntN(1000) >= 990 {
		d += time.Duration(n.rng.Int64N(int64(10 * usual)))
	}
	if n.happens(late) {
		d += time.Duration(n.rng.Int64N(int64(lateness)))
	}
	return d
}

func (n *network) happens(k Kind) bool { return n.chances[k] > 0 && n.rng.IntN(1000) < n.chances[k] }

// send puts a message on its way.
func (w *world) send(m node.Message) {
	n := &w.net
	l := &n.links[m.From][m.To]
	times := 1
	if a, ok := m.Body.(replication.AppendEntries); ok && len(a.Entries) > 0 {
		w.hosts[m.To-1].shipped += sizeOf(m)
	}
	if l.turn != w.now {
		l.turn, l.gone = w.now, n.happens(Batches)
	}
	switch {
	case l.cut > 0 || l.gone || !w.all[m.From-1].knows(w.all[m.To-1]) || n.happens(Loss) || w.observeSend(m):
		w.count("messages lost", 1)
		w.sent(m)
		return
	case n.happens(Twice):
		w.count("messages twice", 1)
		times = 2
	}
	for range times {
		d := n.delay(Late) * time.Duration(max(l.slow, 1))
		event := w.sent(m)
		if w.plan.Thin {
			d += max(0, l.last-w.now)
			l.last = w.now + d
		}
		w.carry(m, d, event)
	}
}

// carry delivers m after d. It must be the same message then.
func (w *world) carry(m node.Message, d time.Duration, event int) {
	sum, history := payloadChecksum(m), w.all[m.From-1].history()
	w.after(d, func() {
		if payloadChecksum(m) != sum {
			w.fail("a sent message must not change", "%v has sent a message to %v, and has then written over the entries or bytes that the message shares with its log or buffer. It now says “%s”", m.From, m.To, script.Message(m.Body))
		}
		w.deliver(m, history, event)
	})
}

// payloadChecksum returns a checksum of the parts of m that are not copied with it. A real transport reads them
// some time after the turn.
func payloadChecksum(m node.Message) (sum hash) {
	switch b := m.Body.(type) {
	case replication.AppendEntries:
		for _, e := range b.Entries {
			sum.add(e.Index)
			sum.add(uint64(e.Term))
			sum.bytes(e.Record)
		}
	case catchup.Chunk:
		sum.bytes(b.Data)
	}
	return sum
}

// deliver delivers a message from a node of that history, if it can still get through.
func (w *world) deliver(m node.Message, history string, event int) {
	to := w.all[m.To-1]
	if to.paused > 0 {
		to.held = append(to.held, func() { w.deliver(m, history, event) })
		return
	}
	if w.net.links[m.From][m.To].cut > 0 || to.process == nil || !to.admits(m, history) || !to.receive(m) {
		w.count("messages lost", 1)
		return
	}
	to.book[m.From] = w.all[m.From-1].address // a message says where it comes from
	w.trace.add(uint64(w.now))
	w.trace.add(uint64(m.From)<<32 | uint64(m.To))
	w.trace.add(uint64(sizeOf(m)))
	if w.detailed {
		w.events[event].Until = int64(w.now)
	}
	w.observeReceive(m)
}

// request is one try of a client at one node.
type request struct {
	client *client
	host   *host
	id     uint64                 // unique within the node
	asks   any                    // a machine.Request or a query
	place  *queue.Place[*request] // its place in the node's queue, if it is a write
	past   *pastRead
}

// The errors of a request to a node that was unreachable, or that died.
var (
	errRefused = errors.New("the connection was refused") // the request had no effect
	errBroken  = errors.New("the connection broke")       // the request may or may not have taken effect
)

// ask sends a request to a node.
func (w *world) ask(r *request) {
	if w.net.happens(LoseRequest) {
		w.count("requests lost", 1)
		return
	}
	w.after(w.net.delay(LateClients), func() {
		if r.host.process == nil || r.host.isOutsider() || r.client.restores != w.restores() {
			w.answer(r, reply{Err: errRefused})
			return
		}
		r.host.admit(r)
	})
}

// answer sends an answer to the client.
func (w *world) answer(r *request, a reply) {
	if !errors.Is(a.Err, errRefused) && w.net.happens(LoseReply) {
		w.count("replies lost", 1)
		return
	}
	w.after(w.net.delay(LateClients), func() { r.client.hear(r, a) })
}
