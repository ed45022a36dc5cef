package rig

import (
	"errors"

	"zeyrho/harness/real"
)

// Fault is something that happens to the store. Its moment is counted in operations, so that a slow
// machine sees the same as a fast one.
type Fault struct {
	At   int // it happens once this many of the load's operations have ended
	Node string
	Text string // what happens, in words
	Do   func()
}

// SpreadFaults returns times copies of f, spread over n operations.
func (r *Run) SpreadFaults(times, n int, f Fault) (faults []Fault) {
	for _, f.At = range r.FaultPoints(times, n) {
		faults = append(faults, f)
	}
	return faults
}

// FaultPoints returns count random places among n operations, in order. None is at the very beginning or
// end.
func (r *Run) FaultPoints(count, n int) []int {
	at := make([]int, count)
	span := n * 8 / 10 / count
	for i := range at {
		at[i] = n/10 + i*span + r.Rand.IntN(max(span, 1))
	}
	return at
}

// LateFaultPoint draws a place among n operations: late enough that there is something to lose, and with
// too little still to come to overwrite it all.
func (r *Run) LateFaultPoint(n int) int { return n/2 + r.Rand.IntN(n/4) }

// SomeWorker picks a busy worker at random. It avoids picking the same worker twice in a row:
// misfortunes that all hit one client add up to a single long one, which the client need not
// survive.
func (r *Run) SomeWorker() *Worker {
	r.Mu.Lock()
	var others []*Worker
	again := false
	for _, w := range r.pool {
		switch {
		case !w.busy || w.proc == nil || w.proc.Ended():
		case w == r.lastVictim:
			again = true
		default:
			others = append(others, w)
		}
	}
	if len(others) > 0 {
		r.lastVictim, again = others[r.Rand.IntN(len(others))], true
	}
	w := r.lastVictim
	r.Mu.Unlock()
	if !again {
		r.Must(errors.New("no client is running"))
	}
	return w
}

// DropReply loses the next n replies to some worker's writes; see drop. It returns the worker's
// link.
func (r *Run) DropReply(n int) *real.Proxy {
	p := r.TheServer().Proxy(r.SomeWorker().N)
	r.drop(p, n, "PUT", "DELETE")
	return p
}

// drop loses the next n replies on a link. It returns once two have been lost, or one if n is 1.
func (r *Run) drop(p *real.Proxy, n int, methods ...string) {
	before := p.Counts().Dropped
	p.DropReply(n, methods...)
	r.Must(r.Within(OpTimeout, "replies are lost", func() bool { return p.Counts().Dropped >= before+min(n, 2) }))
}
