package search

import (
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/util/stacktrace"
	"zeyrho/steps/05-replication/node"
)

// local is a state of one node: the result of giving an input to the previous state.
type local struct {
	id     node.ID
	before int32 // the previous state; -1 if the node has just started on its initial disk
	by     input
	view   view
	next   map[input]outcome
	alive  *actor // a running node in this state; nil if it has moved on
}

// outcome is the result of an input.
type outcome struct {
	to      int32
	sent    []int32 // messages
	answers []answer
	err     error
}

// memo remembers what nodes do. A node's behaviour follows from its inputs alone. So it has to run
// only for an input that is new to its current state, whatever the other nodes have done. That pays
// off: a million states of a cluster are made of a few thousand states of its nodes.
//
// A node cannot be copied. To get a node in an earlier state, memo starts a new one and replays the
// inputs.
type memo struct {
	disks    []*script.Memory
	locals   []local
	known    map[[2]uint64]int32 // states by node ID and fingerprint
	messages numbers[node.Message]
	alive    []int32 // states that have a running node, oldest first
	most     int     // limit on len(alive)
	ages     bool    // see actor
	Turns    int     // turns that nodes have taken
}

// maxAlive limits how many running nodes are kept for reuse.
const maxAlive = 2000

// start returns a node that has just started on its initial disk.
func (m *memo) start(id node.ID) (*actor, error) {
	a := newActor(len(m.disks), id, m.disks[id-1])
	a.ages = m.ages
	if err := a.World.Start(a.Member, false); err != nil {
		return nil, err
	}
	a.said()
	return a, nil
}

// keep records the state that a is in and returns its number.
func (m *memo) keep(l local, a *actor) int32 {
	key := [2]uint64{uint64(l.id), a.fingerprint()}
	n, ok := m.known[key]
	if !ok {
		n = int32(len(m.locals))
		l.view, l.next = a.view(), map[input]outcome{}
		m.locals = append(m.locals, l)
		m.known[key] = n
	}
	if m.locals[n].alive == nil {
		m.locals[n].alive = a
		m.alive = append(m.alive, n)
		if len(m.alive) > m.most {
			m.locals[m.alive[0]].alive = nil
			m.alive = m.alive[1:]
		}
	}
	return n
}

// wake returns a running node in state n.
func (m *memo) wake(n int32) (*actor, error) {
	if a := m.locals[n].alive; a != nil {
		m.locals[n].alive = nil
		return a, nil
	}
	a, err := m.start(m.locals[n].id)
	var past []input // newest first
	for ; m.locals[n].before >= 0; n = m.locals[n].before {
		past = append(past, m.locals[n].by)
	}
	for _, in := range slices.Backward(past) {
		if err == nil {
			err = m.tellNode(a, in)
			a.said()
		}
	}
	return a, err
}

// tellNode gives an input to a node. If the node panics, it returns an error.
func (m *memo) tellNode(a *actor, in input) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%v panics%s: %v", a.ID, stacktrace.Here(), p)
		}
	}()
	m.Turns++
	var msg node.Message
	if in.kind == arrives {
		msg = m.messages.all[in.arg]
	}
	a.World.Text.Reset()
	return a.take(in, msg)
}

// step returns the outcome of giving an input to a node in state n.
func (m *memo) step(n int32, in input) outcome {
	if o, ok := m.locals[n].next[in]; ok {
		return o
	}
	a, err := m.wake(n)
	if err == nil {
		err = m.tellNode(a, in)
	}
	o := outcome{to: n, err: err}
	if err == nil {
		var sent []node.Message
		sent, o.answers = a.said()
		for _, msg := range sent {
			o.sent = append(o.sent, m.number(msg))
		}
		o.to = m.keep(local{id: a.ID, before: n, by: in}, a)
	}
	m.locals[n].next[in] = o
	return o
}

// number returns the number of a message. Messages with the same content share a number.
func (m *memo) number(msg node.Message) int32 {
	text, err := cbor.Marshal([]any{msg.Body, msg.Header})
	if err != nil {
		panic(err) // numbers and strings can always be encoded
	}
	return m.messages.number(fmt.Sprintf("%v%v%T%s", msg.From, msg.To, msg.Body, text), msg)
}
