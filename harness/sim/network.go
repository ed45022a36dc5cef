package sim

import (
	"math/rand/v2"
	"time"

	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// network brings messages from node to node, and between clients and nodes. It
// loses them, brings them twice, and lets later ones overtake earlier ones.
type network struct {
	rng     *rand.Rand
	links   [maxNodes + 2][maxNodes + 2]link // from, to
	chances map[Kind]int                     // how bad it is, in a thousand
}

// link is one way from one node to another.
type link struct {
	cut  int           // how many faults cut it
	slow int           // how many times as long everything takes; 0 is once
	last time.Duration // when the last message arrives, or has arrived
	turn time.Duration // in which the last was sent
	gone bool          // with all that was sent in that turn
}

// Delays of messages: most take about a millisecond, some ten, and those that
// are late up to half a second.
const (
	fastest  = 200 * time.Microsecond
	usual    = time.Millisecond
	lateness = 500 * time.Millisecond
)

// delay draws one; late is what may make it worse.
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

// send brings a message on its way.
func (w *world) send(m node.Message) {
	n := &w.net
	l := &n.links[m.From][m.To]
	times := 1
	if a, ok := m.Body.(replication.Append); ok && len(a.Entries) > 0 {
		w.hosts[m.To-1].shipped += sizeOf(m)
	}
	if l.turn != w.now {
		l.turn, l.gone = w.now, n.happens(Batches)
	}
	switch {
	case l.cut > 0 || l.gone || !w.all[m.From-1].knows(w.all[m.To-1]) || n.happens(Loss):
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
		w.after(d, func() { w.deliver(m, event) })
	}
}

// deliver lets a message arrive, if it still can.
func (w *world) deliver(m node.Message, event int) {
	to := w.all[m.To-1]
	if to.paused > 0 {
		to.held = append(to.held, func() { w.deliver(m, event) })
		return
	}
	if w.net.links[m.From][m.To].cut > 0 || to.process == nil || !to.receive(m) {
		w.count("messages lost", 1)
		return
	}
	to.book[m.From] = w.all[m.From-1].address // a message says where it comes from
	w.trace.add(uint64(w.now))
	w.trace.add(uint64(m.From)<<32 | uint64(m.To))
	w.trace.add(uint64(sizeOf(m)))
	w.arrived(event)
}

// request is what a client asks of a node, once.
type request struct {
	client *client
	host   *host
	id     uint64                 // within the node
	asks   any                    // a machine.Request or a query
	place  *queue.Place[*request] // in the queue of the node, if it is a write
	moment *moment
}

// answer is what comes back. Without a reply, the node could not be reached, or
// it died.
type answer struct {
	reply   reply
	refused bool // nothing has happened
	broken  bool // who knows
}

// ask brings a request on its way to a node.
func (w *world) ask(r *request) {
	if w.net.happens(LoseRequest) {
		w.count("requests lost", 1)
		return
	}
	w.after(w.net.delay(LateClients), func() {
		if r.host.process == nil {
			w.answer(r, answer{refused: true})
			return
		}
		r.host.admit(r)
	})
}

// answer brings an answer on its way to the client.
func (w *world) answer(r *request, a answer) {
	if !a.refused && w.net.happens(LoseReply) {
		w.count("replies lost", 1)
		return
	}
	w.after(w.net.delay(LateClients), func() { r.client.hear(r, a) })
}
