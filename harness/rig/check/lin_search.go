package check

import (
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"zeyrho/harness/rig/history"
)

// Porcupine's time and memory grow with the square of the operations that it is given at once. So it
// gets a long history in windows, and each window begins with the state that the previous one
// left. An order that is found this way is an order of the whole history. But a dead end may be
// the fault of a choice in an earlier window, so only a window that holds everything can prove that
// there is no order.
const (
	smallestWindow = 1_000
	largestWindow  = 100_000 // needs 1.3 GB
)

// linearizable asks porcupine for an order of ops that a register allows.
func linearizable(ops []regOp, deadline time.Time) porcupine.CheckResult {
	newPruning(ops)
	for size := smallestWindow; size <= largestWindow; size *= 10 {
		result := searchInWindows(ops, size, deadline)
		if result != porcupine.Illegal || len(ops) <= size {
			return result
		}
	}
	return porcupine.Unknown
}

// searchInWindows looks for an order of ops, taking size of them at a time. It never goes back to an
// earlier window.
func searchInWindows(ops []regOp, size int, deadline time.Time) porcupine.CheckResult {
	var state register
	var open []regOp // operations of earlier windows that have no place yet
	for len(ops) > size {
		window := slices.Concat(open, ops[:size])
		ops = ops[size:]
		order, result := searchOrder(state, window, ops[0].Call, deadline)
		if result != porcupine.Ok {
			return result
		}
		// The next window may contradict the last choices, so they are made again.
		settled := order[:max(0, len(order)-size/10)]
		if len(settled) > 0 {
			state = settled[len(settled)-1].after
		}
		open = opsStillOpen(window, len(open), settled, order[len(settled):])
	}
	window := slices.Concat(open, ops)
	_, result := searchOrder(state, window, endOf(window), deadline)
	return result
}

// opsStillOpen returns the operations of a window that go on to the next. The first old of them came
// from the previous window. If a write of unknown outcome was needed in neither, it is taken never
// to have happened.
func opsStillOpen(window []regOp, old int, settled, unsettled []*placedOp) []regOp {
	over := make(map[*regOp]bool)
	for i := range old {
		over[&window[i]] = window[i].Outcome == history.Unknown
	}
	for _, p := range settled {
		over[p.op] = true
	}
	for _, p := range unsettled {
		over[p.op] = false
	}
	var open []regOp
	for i := range window {
		if !over[&window[i]] {
			open = append(open, window[i])
		}
	}
	return open
}

// placedOp is an operation that has its place in an order. It is the state of porcupine's search.
type placedOp struct {
	op       *regOp
	after    register
	previous *placedOp // nil before the first operation
}

// searchOrder returns an order in which ops can have happened to a register that begins as from. An
// operation that was not answered before the instant end may be left out.
func searchOrder(from register, ops []regOp, end int64, deadline time.Time) ([]*placedOp, porcupine.CheckResult) {
	left := time.Until(deadline)
	if left <= 0 {
		return nil, porcupine.Unknown
	}
	from.writesByClass = [writeClassCount]int{}
	assignTurns(ops)
	var last *placedOp
	model := porcupine.Model{
		Init:  func() any { return &placedOp{after: from} },
		Equal: func(a, b any) bool { return a.(*placedOp).after == b.(*placedOp).after },
		Step: func(state, input, _ any) (bool, any) {
			previous, op := state.(*placedOp), input.(*regOp)
			if op.isEndMarker {
				last = previous
			}
			after, ok := previous.after.step(*op)
			if !ok {
				return false, nil
			}
			return true, &placedOp{op, after, previous}
		},
	}
	result := porcupine.CheckOperationsTimeout(model, porcupineOps(ops, end), left)
	if result != porcupine.Ok {
		return nil, result
	}
	var order []*placedOp
	for p := last; p.previous != nil; p = p.previous {
		order = append(order, p)
	}
	slices.Reverse(order)
	return order, result
}

// endOf returns an instant after every call and every reply.
func endOf(ops []regOp) int64 {
	var end int64
	for _, o := range ops {
		end = max(end, o.Call+1, o.Return+1)
	}
	return end
}

// porcupineOps converts ops for porcupine. One extra operation marks the instant end, after which
// nobody looks. Operations of unknown outcome last beyond it.
func porcupineOps(ops []regOp, end int64) []porcupine.Operation {
	out := make([]porcupine.Operation, 0, len(ops)+1)
	for i := range ops {
		o := &ops[i]
		p := porcupine.Operation{ClientId: o.Client, Input: o, Call: o.Call, Return: o.Return}
		if o.Outcome == history.Unknown {
			p.Return = end + 1
		}
		out = append(out, p)
	}
	return append(out, porcupine.Operation{Input: &regOp{isEndMarker: true}, Call: end, Return: end})
}
