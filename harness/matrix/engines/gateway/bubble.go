// Package gateway runs whole servers of steps 05 to 08 in virtual time, in a bubble of testing/synctest.
//
// Package clustersim runs nodes, but has its own loop, network and clients. Here everything is the steps'
// own: node.Loop, the transport, the HTTP server, the clients. They run in one process, on
// simulated disks, joined by pipes. The clock comes from testing/synctest: it jumps ahead whenever
// every goroutine waits, so a timeout costs nothing, and a busy machine changes nothing.
//
// Every fault begins with a request: see gateway. So faults come at the moments that matter, such
// as between two requests of a commit.
//
// A seed fixes the settings, the limits (see package limits), the workload and the odds of each
// fault. It does not fix the run: Go picks among the cases of a select, and the clients draw their
// own pauses. So a failure is likely to come again with its seed, but not certain to. Its history
// is the evidence.
package gateway

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/stacktrace"
)

// Run makes a deployment, lets f use it, and returns what was recorded. All goroutines that f starts
// must have ended when it returns.
func Run(t *testing.T, header history.Header, f func(*Deployment)) (h history.History) {
	synctest.Test(t, func(*testing.T) {
		w := newDeployment(header)
		w.shrinkLimits(header)
		w.guard("the workload", func() { f(w) })
		w.Expect(Inside, true, "the nodes were audited after every turn")
		h = w.Recorder.History()
		w.close()
	})
	return h
}

// newClock returns a clock for a history. No two readings are equal, so the order of things that
// happen at one instant of the bubble is not lost.
func newClock() func() int64 {
	var mu sync.Mutex
	var last int64
	began := time.Now()
	return func() int64 {
		mu.Lock()
		defer mu.Unlock()
		last = max(last+1, int64(time.Since(began)))
		return last
	}
}

// dice is a source of random numbers that goroutines may share.
type dice struct {
	mu     sync.Mutex
	source rand.Source
}

func (d *dice) Uint64() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.source.Uint64()
}

// guard calls f, and records a panic as a crash of who.
func (w *Deployment) guard(who string, f func()) {
	defer func() {
		if p := recover(); p != nil {
			w.crash(who, fmt.Sprintf("panic%s: %v", stacktrace.Here(), p))
		}
	}()
	f()
}

func (w *Deployment) crash(who, why string) {
	w.Recorder.Event(history.Event{Kind: history.Crash, Node: who, Text: why})
}

func (w *Deployment) fault(who, what string) {
	w.Recorder.Event(history.Event{Kind: history.Fault, Node: who, Text: what})
}
