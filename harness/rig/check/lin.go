package check

import (
	"cmp"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"zeyrho/harness/rig/history"
)

// MaxConcurrency is how many operations on one key may run at a time for
// Linearizable to look at it. The cost of a check grows steeply with this
// number, and hardly with the length of a history.
const MaxConcurrency = 10

// Linearizable returns the checker for the central promise. Every operation on a key takes effect
// at one instant between its call and its return. And every reply, including its version, is what a
// single map would have answered in that order.
//
// The key starts absent. A write gets a greater version than the previous write to the same key. A
// write of unknown outcome may take effect once, at any instant after its call, or never.
//
// The checker is exact for what it sees: gets, puts and deletes, key by key. It does not see scans,
// or what versions and values say across keys. It takes a transaction apart, so write skew and half a
// transaction are for Serializable. If it runs out of time, or a key has too many
// clients at once, the verdict is inconclusive. The same holds if a key has more than 100,000
// operations, no order is found, and the versions alone show no contradiction.
func Linearizable(timeout time.Duration) Checker {
	return func(h *history.History) Finding {
		deadline := time.Now().Add(timeout)
		keys := opsByKey(h)
		found := make([]Finding, len(keys))
		var wg sync.WaitGroup
		free := make(chan struct{}, runtime.GOMAXPROCS(0))
		for i, ops := range keys {
			free <- struct{}{}
			wg.Go(func() {
				found[i] = checkKeyLinearizable(ops, deadline)
				<-free
			})
		}
		wg.Wait()
		if f := All(found); len(keys) > 0 && f.Verdict != Pass {
			return f
		}
		return linChecker.pass()
	}
}

// opsByKey returns the operations on single keys, one slice per key, sorted by key. Each slice is in
// the order of the calls.
func opsByKey(h *history.History) [][]*history.Op {
	m := make(map[string][]*history.Op)
	for _, op := range inCallOrder(splitTxns(h).Ops) {
		if op.Kind != history.Scan {
			m[op.Key] = append(m[op.Key], op)
		}
	}
	return slices.SortedFunc(maps.Values(m), func(a, b []*history.Op) int { return cmp.Compare(a[0].Key, b[0].Key) })
}

func checkKeyLinearizable(ops []*history.Op, deadline time.Time) Finding {
	q := newPrecheck(ops)
	if i := slices.IndexFunc(q.replies, q.isImpossible); i >= 0 {
		return explainLastReply(ops, q.replies[:i+1])
	}
	if n := maxConcurrency(ops); n > MaxConcurrency {
		return linChecker.inconclusive("%d operations on %s are concurrent; the checker can order at most %d",
			n, quote(ops[0].Key), MaxConcurrency)
	}
	switch linearizable(regOps(ops, valueNumbers{}), deadline) {
	case porcupine.Ok:
		return linChecker.pass()
	case porcupine.Illegal:
		return explainNoOrder(ops, q.replies, deadline)
	}
	return linChecker.inconclusive("the checker timed out ordering the %d operations on %s", len(ops), quote(ops[0].Key))
}

// maxConcurrency returns the most operations with a known outcome that run at once.
func maxConcurrency(ops []*history.Op) int {
	var calls, returns []int64
	for _, op := range ops {
		if op.Outcome == history.OK {
			calls, returns = append(calls, op.Call), append(returns, op.Return)
		}
	}
	slices.Sort(calls)
	slices.Sort(returns)
	most, over := 0, 0
	for begun, t := range calls {
		for over <= begun && returns[over] <= t {
			over++
		}
		most = max(most, begun+1-over)
	}
	return most
}
