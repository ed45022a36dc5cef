package rig

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig/check"
)

// Fault is something that happens to the store. Its moment is counted in operations, so that a slow
// machine sees the same as a fast one.
type Fault struct {
	At   int // it happens once this many of the load's operations have ended
	Node string
	Text string // what happens, in words
	Do   func()
}

// Load runs body in n workers side by side, while the faults happen in order. It returns when every
// worker is done. No worker is done before the last fault has happened; see Worker.HasMoreWork.
func (r *Run) Load(phase string, n int, body func(*Worker), faults ...Fault) {
	r.TryLoad(phase, n, body, faults...)
	r.ExitIfAborted()
}

// TryLoad is like Load, but returns even if the run is over, so that the caller can still record
// what it sees.
func (r *Run) TryLoad(phase string, n int, body func(*Worker), faults ...Fault) {
	r.Rec.Phase(phase)
	var loaded atomic.Bool
	var injector sync.WaitGroup
	base := r.Rec.Counts().Ended
	r.faultsPending.Store(len(faults) > 0)
	injector.Go(func() {
		defer r.faultsPending.Store(false)
		for _, f := range faults {
			for r.Rec.Counts().Ended-base < f.At && !loaded.Load() {
				r.ExitIfAborted() // a worker may wait for this fault, and no other is left to bring it about
				r.Sleep(time.Millisecond)
			}
			r.ExitIfAborted()
			r.RecordFault(f.Node, f.Text)
			f.Do()
		}
	})
	r.tryRunWorkers(n, body)
	loaded.Store(true)
	injector.Wait()
}

// FaultsPending reports whether some of the load's faults are still to come.
func (r *Run) FaultsPending() bool { return r.faultsPending.Load() }

// RunWorker runs body with the first worker, in the current phase, and waits for it.
func (r *Run) RunWorker(body func(*Worker)) {
	r.tryRunWorkers(1, body)
	r.ExitIfAborted()
}

// tryRunWorkers runs body with n workers, and returns even if the run is over. A worker keeps its process from
// one phase to the next, as long as it uses the same nodes.
func (r *Run) tryRunWorkers(n int, body func(*Worker)) {
	var all sync.WaitGroup
	for i := range n {
		w := r.worker(i)
		w.KnownNodes, w.Level, w.Pad, w.Impatient = nil, "", 0, false
		all.Go(func() {
			defer w.busy.Store(false)
			body(w)
		})
	}
	all.Wait()
}

// ReadBack reads the given keys and then scans the whole store, alone and undisturbed. If the nodes of a
// cluster allow it, it scans each of them.
func (r *Run) ReadBack(keys ...string) {
	r.Load(check.Quiet, 1, func(w *Worker) {
		for _, k := range keys {
			w.Get(k)
		}
	})
	if !r.adapter.ScanReplicas() {
		r.RunWorker((*Worker).ScanAll)
	}
}

// SomeWorker picks a busy worker at random. It avoids picking the same worker twice in a row:
// misfortunes that all hit one client add up to a single long one, which the client need not
// survive.
func (r *Run) SomeWorker() *Worker {
	r.mu.Lock()
	busy := slices.DeleteFunc(slices.Clone(r.pool), func(w *Worker) bool {
		p := w.Current()
		return !w.busy.Load() || p == nil || p.Ended()
	})
	if others := slices.DeleteFunc(slices.Clone(busy), func(w *Worker) bool { return w == r.lastVictim }); len(others) > 0 {
		r.lastVictim = others[r.Rand.IntN(len(others))]
	}
	w := r.lastVictim
	r.mu.Unlock()
	if len(busy) == 0 {
		r.Must(errors.New("no client is running"))
	}
	return w
}

// KillClients kills the process of every worker.
func (r *Run) KillClients() {
	r.mu.Lock()
	workers := slices.Clone(r.pool)
	r.mu.Unlock()
	for _, w := range workers {
		if p := w.Current(); p != nil {
			p.Kill()
		}
	}
}
