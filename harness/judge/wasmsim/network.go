package wasmsim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
)

// network is the state of the links between the nodes.
type network struct {
	links      map[[2]int]*link // keyed by the numbers of sender and receiver
	generation int              // incremented when all nodes are replaced; older messages never arrive

	pendingReconnects []func()      // functions that end the isolation of a leader
	reconnectDelay    time.Duration // how long after the next election

	candidateTerm int   // the latest term in which votes were asked for
	splitTerm     int   // the term whose requests for votes are lost; 0 if there is none
	favourite     *node // if not nil, the requests for votes of all other nodes are lost

	messages int
	leader   *node       // the node that has led last; nil if none has
	term     int         // its term
	acked    map[int]int // for each node, the last index it acknowledged
	logEnd   int         // the highest index that a leader has sent
}

// link is the way from one node to another.
type link struct {
	rng          *rand.Rand
	cutUntil     time.Duration // nothing arrives before this time
	delayedUntil time.Duration // messages are held back until this time
	isolations   int           // nothing arrives unless this is 0
	repair       func()        // if not nil, nothing arrives until it is called, not even what is on its way
	oldRequests  []message     // a few of the requests that it has carried: see replayOldRequests
	voteRequests []message     // all requests for votes that were sent on it: see restartAndExamine
}

func (l *link) isUp(now time.Duration) bool {
	return l.cutUntil <= now && l.isolations == 0 && l.repair == nil
}

func (w *simulation) link(from, to *node) *link {
	key := [2]int{from.id, to.id}
	if w.network.links[key] == nil {
		w.network.links[key] = &link{rng: w.rngFor(fmt.Sprint("link ", key))}
	}
	return w.network.links[key]
}

// split cuts the links between side and the other machines, and repairs all others. Messages that are on their
// way are lost too.
func (w *simulation) split(side ...int) {
	for _, from := range w.nodes {
		for _, to := range w.nodes {
			switch l := w.link(from, to); {
			case slices.Contains(side, from.id) != slices.Contains(side, to.id):
				w.sever(from, to)
			case l.repair != nil && !w.ended: // a narrative ends with the links as they were
				l.repair()
				l.repair = nil
			}
		}
	}
}

func (w *simulation) rejoin() { w.split() }

// sever cuts one direction of a link, until a split repairs it.
func (w *simulation) sever(from, to *node) {
	if l := w.link(from, to); l.repair == nil && !w.isInterrupted() {
		l.repair = w.recordCut(from, to)
	}
}

// recordCut records that nothing arrives on a link, until over is called.
func (w *simulation) recordCut(from, to *node) (over func()) {
	return w.rec.Lasting(history.Event{Kind: history.Fault, Node: from.name, To: to.name, Text: "nothing arrives"})
}

// message is a request from one node to another.
type message struct {
	raftwatch.Message
	from, to *node
	name     string
	body     []byte
	sent     time.Duration
	call     *raftwatch.Call // nil if it is not watched
}

// carryRequest carries a request of the process p, and then its reply.
func (w *simulation) carryRequest(p *process, id uint32, addr, name string, body []byte) {
	refuse := func() { w.scheduleAfter(time.Millisecond, func() { p.deliverFrame(frameRefused, id, "", nil) }) }
	i := slices.IndexFunc(w.nodes, func(n *node) bool { return n.name == addr })
	if i < 0 {
		refuse()
		return
	}
	m := w.recordRequest(message{from: p.node, to: w.nodes[i], name: name, body: body, sent: w.now})
	w.checkSteppedDown(p, m)

	if m.IsRaft() && !w.healed { // rpc sends any other message only once, and a store may rely on that
		w.maybeDuplicate(m)
	}
	if m.Kind == raftwatch.RequestVote && !w.healed {
		l := w.link(m.from, m.to)
		l.voteRequests = append(l.voteRequests, m)
		if w.network.splitTerm > 0 && m.Term == w.network.splitTerm {
			return
		}
	}

	if f := w.network.favourite; f != nil && f != m.from && (m.Kind == raftwatch.RequestVote || m.Kind == raftwatch.PreVote) {
		return
	}

	w.transmit(m.from, m.to, m.Kind, m.Term, func() {
		if m.to.process == nil {
			refuse()
			return
		}
		w.deliverRequest(m, func(text []byte, reply raftwatch.Reply) {
			w.transmit(m.to, m.from, m.Kind, reply.Term, func() {
				if m.from.process != p {
					return
				}
				if m.call != nil && len(text) > 0 {
					m.call.RecordReplyArrived()
				}
				w.noteLaterTerm(p, m, reply)
				p.deliverFrame(frameReply, id, "", text)
			})
		})
	})
}

// recordRequest reads a request and tells the watch about it.
func (w *simulation) recordRequest(m message) message {
	w.network.messages++
	var err error
	m.Message, err = raftwatch.Read(m.name, m.body)
	switch {
	case w.watch == nil:
	case err != nil:
		w.watch.StopOnUnreadable(err)
	default:
		m.call = w.watch.RecordSent(m.from.id, m.to.id, m.Message)
	}

	if m.Kind != raftwatch.PreVote {
		m.from.term = max(m.from.term, m.Term)
	}
	if m.Kind == raftwatch.RequestVote && m.Term > w.network.candidateTerm {
		w.network.candidateTerm = m.Term
		w.fireTrigger(onCandidate, m.from)
	}
	if m.FromLeader() {
		w.network.logEnd = max(w.network.logEnd, m.End().Index)
	}
	if m.FromLeader() && (w.network.leader == nil || m.Term > w.network.term) {
		w.network.leader, w.network.term = m.from, m.Term
		w.endIsolations()
		w.fireTrigger(onElection, m.from)
	}
	return m
}

// faultRateFor returns the fraction of messages of a kind that a fault strikes. The rare ones are the
// interesting ones.
func faultRateFor(rate float64, kind raftwatch.Kind) float64 {
	if kind == raftwatch.AppendEntries {
		return rate
	}
	return min(0.5, 15*rate)
}

// maybeDuplicate draws whether a copy of m arrives later, and whether the link keeps one for replayOldRequests.
func (w *simulation) maybeDuplicate(m message) {
	l := w.link(m.from, m.to)
	if l.rng.Float64() < faultRateFor(w.plan.duplicateRate, m.Kind) {
		late := randomBetween(l.rng, 15*time.Millisecond, pick(l.rng, 100*time.Millisecond, 2*time.Second))
		w.scheduleInGeneration(late, func() {
			if l.isUp(w.now) {
				w.deliverDuplicate(m)
			}
		})
	}

	switch i := slices.IndexFunc(l.oldRequests, func(e message) bool { return e.Kind == m.Kind }); {
	case i < 0:
		l.oldRequests = append(l.oldRequests, m)
	case m.Kind != raftwatch.AppendEntries || l.rng.IntN(8) == 0:
		l.oldRequests[i] = m
	}
}

// replayOldRequests delivers copies of some of a node's earlier requests, just after a fault has struck it.
// The harm that a late message does is soon repaired, unless its sender has fallen silent.
func (w *simulation) replayOldRequests(n *node, rng *rand.Rand) {
	if w.plan.duplicateRate == 0 {
		return
	}
	for _, other := range w.nodes {
		for _, m := range w.link(n, other).oldRequests {
			if rng.IntN(3) > 0 {
				w.scheduleInGeneration(randomBetween(rng, 5*time.Millisecond, 100*time.Millisecond), func() { w.deliverDuplicate(m) })
			}
		}
	}
}

// deliverDuplicate delivers a copy of m. Nobody hears the reply.
func (w *simulation) deliverDuplicate(m message) {
	if m.to.process == nil {
		return
	}
	if m.call != nil {
		m.call = m.call.Duplicate()
	}
	w.deliverRequest(m, func([]byte, raftwatch.Reply) {})
}

// deliverRequest gives m to its receiver, which must be running. It calls answered with the reply, whose
// text is empty if the receiver has no such function.
func (w *simulation) deliverRequest(m message, answered func(text []byte, reply raftwatch.Reply)) {
	if m.call != nil {
		m.call.RecordDelivery()
	}
	m.to.expectOperation(m)
	m.to.process.sendRequest(frameCall, m.name, m.body, func(text []byte) {
		var reply raftwatch.Reply
		if len(text) > 0 {
			reply = w.recordReply(m, text)
		}
		answered(text, reply)
		m.to.afterReply(m)
	})
}

func (w *simulation) recordReply(m message, text []byte) raftwatch.Reply {
	reply, err := m.ReadReply(text)
	if m.call != nil {
		if err != nil && (m.FromLeader() || m.Kind == raftwatch.RequestVote) {
			w.watch.StopOnUnreadable(err)
		}
		m.call.RecordReply(reply)
	}

	switch {
	case !reply.Success:
	case m.Kind == raftwatch.RequestVote:
		w.fireTrigger(onVote, m.to)
	case m.FromLeader():
		w.network.acked[m.to.id] = max(w.network.acked[m.to.id], m.End().Index)
	}
	if reply.Success && m.Kind == raftwatch.InstallSnapshot && !m.Partial {
		w.fireTrigger(onSnapshotInstalled, m.from)
	}
	return reply
}

// transmit moves a request or a reply across the network: soon, late or never.
func (w *simulation) transmit(from, to *node, kind raftwatch.Kind, term int, deliver func()) {
	if kind == raftwatch.PreVote { // its term is only a proposal
		term = 0
	}
	l := w.link(from, to)
	arrive := func() {
		if l.repair == nil {
			deliver()
		}
	}
	delay := randomBetween(l.rng, 100*time.Microsecond, 2*time.Millisecond)
	if w.healed {
		if l.isUp(w.now) { // a challenge may cut it
			w.scheduleInGeneration(delay, arrive)
		}
		return
	}

	if l.rng.Float64() < faultRateFor(w.plan.delayRate, kind) {
		delay = randomBetween(l.rng, time.Millisecond, w.plan.maxDelay)
	}
	if lost := l.rng.Float64() < w.plan.lossRate; !lost && l.isUp(w.now) {
		w.scheduleInGeneration(delay+max(0, l.delayedUntil-w.now), func() { w.arriveAt(to, term, arrive) })
	}
}

// arriveAt lets a message of some term arrive. If that term is news to n, a fault may first hold up some
// of its goroutines. The message then arrives just before they go on.
func (w *simulation) arriveAt(n *node, term int, arrive func()) {
	if term > n.term && n.process != nil {
		n.term, n.process.nextOperation = term, onVoting
		if held := w.fireTrigger(onLaterTerm, n); held > 0 {
			w.scheduleInGeneration(held-time.Millisecond, arrive)
			return
		}
	}
	arrive()
}

// scheduleInGeneration is like scheduleAfter, but does nothing if the nodes have been replaced by then.
func (w *simulation) scheduleInGeneration(d time.Duration, do func()) {
	generation := w.network.generation
	w.scheduleAfter(d, func() {
		if w.network.generation == generation {
			do()
		}
	})
}
