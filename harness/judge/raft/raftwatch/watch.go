package raftwatch

import (
	"fmt"
	"sync"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/topology"
)

// Checker is the name under which a Watch records the first broken rule.
const Checker = cause.RaftChecker

// Heading returns a checker's name for people. Histories and JSON keep Checker, which means nothing to a
// reader who has yet to open the Raft paper.
func Heading(checker string) string {
	if checker == Checker {
		return "a rule of Raft"
	}
	return checker
}

// Watch follows the messages of one cluster, whose nodes are numbered from 1. It is safe for
// concurrent use.
//
// It writes into a history:
//   - a Message event for each request and each reply: see events.go;
//   - a Position event whenever a node's role or term is seen to change;
//   - a Leads event when a term gets its leader;
//   - one Broken event, for the first rule that is broken. It comes directly after the Message event
//     that broke the rule. Its To is the node at fault;
//   - a Note event, whose Node is Checker, if the checks end early.
type Watch struct {
	rec                *history.Recorder
	firstUnreadRefusal sync.Once

	mu         sync.Mutex
	rules      *rules
	roles      map[int]roleInTerm // each node's latest Position event
	sent       map[Kind]bool      // the kinds of message that have been sent
	stopReason error              // why the rules are no longer checked; nil while they are
	breach     *Breach            // the first; nil while there is none
}

// roleInTerm is a node's role and term.
type roleInTerm struct {
	role string
	term int
}

// NewWatch returns a watch for a cluster of that many nodes, all of which are members.
func NewWatch(rec *history.Recorder, nodes int) *Watch {
	return NewGroupWatch(rec, topology.NewGroup("", nodes))
}

// NewGroupWatch returns a watch for the nodes of g. Only its members count towards a quorum.
func NewGroupWatch(rec *history.Recorder, g topology.Group) *Watch {
	return &Watch{rec: rec, rules: newRules(g), roles: map[int]roleInTerm{}, sent: map[Kind]bool{}}
}

// NodeName returns the name of a node in a history.
func NodeName(node int) string { return fmt.Sprint("n", node) }

// Call is one message on its way, and then its reply.
type Call struct {
	Message
	From, To int
	Body     []byte // the message as JSON; nil if the caller has not set it

	watch        *Watch
	sentAt       int64     // when it left
	receiver     nodeState // what was known about its receiver then
	arrived      func()
	replyArrived func()
	reply        Reply
}

// RecordSent records that a node has sent m. Call it before the message can arrive.
func (w *Watch) RecordSent(from, to int, m Message) *Call {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := &Call{Message: m, From: from, To: to, watch: w, sentAt: w.rec.Now()}
	if m.IsRaft() {
		w.sent[m.Kind] = true
	}

	switch {
	case m.FromLeader():
		if w.rules.leaders[m.Term] == 0 {
			w.rec.Event(history.Event{Kind: history.Leads, Node: NodeName(from), Text: fmt.Sprint("term ", m.Term), Term: termText(m.Term)})
		}
		w.recordRole(from, roleInTerm{"leader", m.Term})
	case m.Kind == RequestVote && m.Term > w.roles[from].term:
		w.recordRole(from, roleInTerm{"candidate", m.Term})
	}

	c.arrived = w.rec.Lasting(c.requestEvent())
	w.recordBreach(from, w.rules.checkRequest(c))
	return c
}

// Duplicate returns a copy of c that the network has made.
func (c *Call) Duplicate() *Call {
	w := c.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	twin := &Call{Message: c.Message, From: c.From, To: c.To, watch: w, sentAt: w.rec.Now()}
	e := c.requestEvent()
	e.Text += " (a delayed duplicate)"
	twin.arrived = w.rec.Lasting(e)
	return twin
}

// RecordDelivery records that nothing holds c back any longer. Call it before the message can arrive.
func (c *Call) RecordDelivery() {
	w := c.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rules.noteDelivery(c)
}

// RecordReply records the receiver's reply, which may still be lost.
func (c *Call) RecordReply(r Reply) {
	w := c.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	c.arrived()
	c.reply = r

	follows := c.FromLeader() && r.Success || r.Term > w.roles[c.To].term
	if follows && c.Kind != PreVote {
		w.recordRole(c.To, roleInTerm{"follower", max(r.Term, c.Term)})
	}
	c.replyArrived = w.rec.Lasting(c.replyEvent())
	w.recordBreach(c.To, w.rules.checkReply(c))
}

// RecordHTTPError records that the receiver has answered with an error. No rule rests on such an answer.
func (c *Call) RecordHTTPError(status int, body []byte) {
	w := c.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	c.arrived()
	answerArrived := w.rec.Lasting(history.Event{Kind: history.Message, Node: NodeName(c.To), To: NodeName(c.From), Text: DescribeHTTPError(status, body), Code: Failed})
	answerArrived()
}

// RecordUnreadRefusal is RecordHTTPError for a request to path that the watch could not read either. Only the first is recorded.
func (w *Watch) RecordUnreadRefusal(node int, path string, status int, body []byte) {
	w.firstUnreadRefusal.Do(func() {
		text := fmt.Sprintf("POST %s with %s", describe.Excerpt(path), DescribeHTTPError(status, body))
		w.rec.Event(history.Event{Kind: cause.UnreadRefusal, Node: NodeName(node), Text: text})
	})
}

// RecordReplyArrived records that the reply reaches the sender. Call it after RecordReply, and before the sender can
// act on the reply.
func (c *Call) RecordReplyArrived() {
	w := c.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	c.replyArrived()
	w.rules.noteReplyArrived(c)
}

// RecordRestart records that a node is about to start again. If wiped is set, it has lost its disk, and so
// is bound by nothing it said before.
func (w *Watch) RecordRestart(node int, wiped bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rules.noteRestart(node, wiped)
	if wiped {
		delete(w.roles, node)
	} else if before, seen := w.roles[node]; seen && before.term > 0 {
		w.recordRole(node, roleInTerm{"follower", before.term})
	}
}

// SlowUntil records that a part of a node may hang until an instant, while the rest goes on
// answering. So it may act on a timeout of long ago.
func (w *Watch) SlowUntil(node int, instant int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	k := w.rules.nodes[node]
	k.slowUntil = max(k.slowUntil, instant+int64(minElectionTimeout))
}

// LogsStartEmpty tells w that no node gets an entry in any other way than by the messages that w sees. So a
// node that names any other entry breaks a rule.
func (w *Watch) LogsStartEmpty() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rules.startedEmpty = true
}

// MembersMayChange ends the rules that count towards a quorum. Call it before the cluster is first asked for a
// change of its members: the watch cannot read a list from an entry, nor know when a node begins to use it.
func (w *Watch) MembersMayChange() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rules.membersChange = true
}

// StopOnUnreadable ends the checks, because a message could not be read. A rule may rest on what it said.
func (w *Watch) StopOnUnreadable(why error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopChecking(why)
}

// stopChecking ends the checks and says so in the history.
func (w *Watch) stopChecking(why error) {
	if w.stopReason == nil {
		w.stopReason = why
		w.rec.Event(history.Event{Kind: history.Note, Node: Checker, Text: fmt.Sprint("is not checked from here on: ", why)})
	}
}

// Broken reports whether a rule has been broken.
func (w *Watch) Broken() bool { return w.Breach() != nil }

// Breach returns the first broken rule, or nil.
func (w *Watch) Breach() *Breach {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.breach
}

// Err returns why a message could not be read, or nil if all could.
func (w *Watch) Err() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.stopReason
}

// Term returns the latest term that a node has shown.
func (w *Watch) Term(node int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.rules.nodes[node].term
}

// HasVoted reports whether a node has been seen to vote in a term, for itself or for another.
func (w *Watch) HasVoted(node, term int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, voted := w.rules.term(term).votedFor[node]
	return voted
}

// HasSeen reports whether a node has sent one of Raft's messages of that kind.
func (w *Watch) HasSeen(kind Kind) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sent[kind]
}

// Leader returns the latest term that has a leader, and that leader. The node is 0 if none has led.
func (w *Watch) Leader() (node, term int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for t := range w.rules.leaders {
		term = max(term, t)
	}
	return w.rules.leaders[term], term
}

// recordRole records a node's role, unless that is not news. Messages may be seen out of order, so an
// earlier term is not news either.
func (w *Watch) recordRole(node int, now roleInTerm) {
	if before, seen := w.roles[node]; seen && (now == before || now.term < before.term) {
		return
	}
	w.roles[node] = now

	w.rec.Event(history.Event{Kind: history.Position, Node: NodeName(node), Role: now.role, Term: termText(now.term), Positions: new(history.Positions)})
}

// recordBreach records the first breach of a rule.
func (w *Watch) recordBreach(node int, breach *Breach) {
	if breach == nil || w.breach != nil || w.stopReason != nil {
		return
	}
	breach.Node = node
	w.breach = breach
	w.rec.Event(history.Event{Kind: history.Broken, Node: Checker, To: NodeName(node), Text: breach.Text})
}
