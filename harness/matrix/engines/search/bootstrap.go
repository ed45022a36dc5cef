package search

import (
	"zeyrho/harness/lab/script"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/store"
)

// open returns a state space and the state to start from: n1 was elected, and then the steps in
// w.before happened.
func open(w World) (*stateSpace, state, error) {
	x, s, err := newStateSpace(w.Nodes, w.Bounds)
	if err == nil {
		beat := step{kind: beats}
		s, err = x.settle(s, campaigns(1), beat, beat)
	}
	var sent []int32
	for _, t := range w.before {
		switch {
		case err != nil:
		case t.kind == arrives:
			sent, err = x.deliver(&s, sent, t.reach)
		default:
			s, sent, err = x.take(s, t)
		}
	}
	return x, s, err
}

// newStateSpace returns the space of nodes that have begun a cluster together, and their first state.
func newStateSpace(nodes int, b Bounds) (*stateSpace, state, error) {
	var s state
	if err := checkTimes(); err != nil {
		return nil, s, err
	}
	w := script.New(nodes, electing(new(*store.Node)))
	if err := w.StartAll(); err != nil {
		return nil, s, err
	}
	for range 10 * nodes { // enough rounds for all nodes to become voters
		w.Settle()
	}

	m := &memo{
		disks: slicesx.Map(w.Members, func(member *script.Member) *script.Memory { return member.Disk }),
		most:  maxAlive, ages: b.Removals > 0, known: map[[2]uint64]int32{}, messages: numbers[node.Message]{of: map[string]int32{}},
	}
	x := &stateSpace{
		memo: m, nodes: nodes, bounds: b,
		sets: numbers[[]int32]{of: map[string]int32{}}, watches: numbers[invariants]{of: map[string]int32{}},
	}
	x.set(nil)
	x.watch(invariants{})
	for i := range nodes {
		a, err := x.start(node.ID(i + 1))
		if err != nil {
			return nil, s, err
		}
		s.nodes[i] = x.keep(local{id: a.ID, before: -1}, a)
	}
	return x, s, nil
}

// settle takes the steps one after another and delivers every message that they cause.
func (x *stateSpace) settle(s state, steps ...step) (state, error) {
	for _, t := range steps {
		for queue := []step{t}; len(queue) > 0; queue = queue[1:] {
			next, sent, err := x.take(s, queue[0])
			if err != nil {
				return s, err
			}
			s = next
			for _, m := range sent {
				queue = append(queue, step{int8(x.messages.all[m].To - 1), 0, input{arrives, m}})
			}
		}
	}
	s.sent = 0 // messages still in flight never arrive
	return s, nil
}
