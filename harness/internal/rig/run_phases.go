package rig

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
)

// start opens the store and checks that it is empty.
func (r *Run) start() {
	r.Must(errors.Join(os.RemoveAll(r.Dir), os.MkdirAll(r.Dir, 0o755))) // it may have been tried before
	r.Sys.open()
	if r.Cell.Bare {
		return
	}
	r.RunWorkers(1, func(w *Worker) {
		began := time.Now()
		op := w.Scan("", "", 0)
		if op.Outcome == history.OK && len(op.Items) == 0 {
			return
		}
		complaint := ErrNotEmpty
		if len(op.Items) > 0 {
			complaint = errOldKeys
		}
		err := fmt.Errorf("%w, but a scan says %s %s with %d items", complaint, op.Outcome, op.Error, len(op.Items))
		if unanswered(op) {
			err = Overdue{err, began}
		}
		r.Must(err)
	})
}

var (
	ErrNotEmpty = errors.New("a new store must be empty")
	errOldKeys  = fmt.Errorf("%w", ErrNotEmpty) // the scan did not merely fail
)

// Load runs body in n workers side by side, while the faults happen in order. It returns when every
// worker is done. No worker is done before the last fault has happened; see worker.hasMoreWork.
func (r *Run) Load(phase string, n int, body func(*Worker), faults ...Fault) {
	r.TryLoad(phase, n, body, faults...)
	r.ExitIfAborted()
}

// TryLoad is like load, but returns even if the run is over, so that the caller can still record
// what it sees.
func (r *Run) TryLoad(phase string, n int, body func(*Worker), faults ...Fault) {
	r.Rec.Phase(phase)
	var loaded atomic.Bool
	var injector sync.WaitGroup
	base := r.Rec.Counts().Ended
	r.FaultsPending.Store(len(faults) > 0)
	injector.Go(func() {
		defer r.FaultsPending.Store(false)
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

// RunWorkers runs body with n workers and waits for them all.
func (r *Run) RunWorkers(n int, body func(*Worker)) {
	r.tryRunWorkers(n, body)
	r.ExitIfAborted()
}

// tryRunWorkers is like runWorkers, but returns even if the run is over. A worker keeps its process from
// one phase to the next, as long as it uses the same nodes.
func (r *Run) tryRunWorkers(n int, body func(*Worker)) {
	var all sync.WaitGroup
	for i := range n {
		w := r.worker(i)
		w.KnownNodes, w.Level, w.Pad, w.Impatient = nil, "", 0, false
		all.Go(func() {
			defer w.endPhase()
			body(w)
		})
	}
	all.Wait()
}

// CheckLiveness follows the faults: everything has been repaired, and n users must be served again.
// livenessChecker judges that.
func (r *Run) CheckLiveness(n int) {
	r.Load(check.Liveness, n, MixedOps(recoveryOps, []string{"live0", "live1", "live2"}))
	h := r.Rec.History()
	if c, ok := r.InspectableCluster(); ok && LivenessChecker(n)(&h).Verdict == check.Violation {
		r.Note(check.Liveness, "%s", c.DescribeNodes())
	}
}

// recoveryOps is the number of operations that each user in checkLiveness must complete.
const recoveryOps = 15

// CheckRecovery expects n users to be served again. Then it reads the given keys and the keys that
// checkLiveness used.
func (r *Run) CheckRecovery(n int, keys ...string) {
	r.CheckLiveness(n)
	r.ReadBack(slices.Concat(keys, []string{"live0", "live1", "live2"})...)
}

// ReadBack reads the given keys and then scans the whole store, alone and undisturbed. In a cluster,
// it scans every node.
func (r *Run) ReadBack(keys ...string) {
	r.Rec.Phase(check.Quiet)
	_, copies := r.InspectableCluster()
	r.RunWorkers(1, func(w *Worker) {
		for _, k := range keys {
			w.Get(k)
		}
		if !copies {
			w.scanAll()
		}
	})
	r.CompareReplicas()
}

// InspectableCluster returns the cluster, if there is one and each of its nodes can be asked for its own data.
func (r *Run) InspectableCluster() (c *Cluster, ok bool) {
	c, ok = r.OnlyCluster()
	return c, ok && r.Adapter.ServesLocalReads()
}

// CompareReplicas asks every node of a cluster for all its data, and then for its counters.
func (r *Run) CompareReplicas() {
	if c, ok := r.InspectableCluster(); ok {
		r.Rec.Phase(check.Quiet)
		c.AwaitConvergence()
		for i := range c.Nodes {
			r.RunWorkers(1, func(w *Worker) {
				w.KnownNodes, w.Level = []int{i + 1}, "stale"
				w.scanAll()
			})
		}
		if r.Cell.Expect == Pass { // otherwise writes may wait for ever
			c.awaitIdle()
		}
	}
}

// LoadContended runs a load during the faults. Every n-th worker increments a counter, whose total shows
// whether anything was lost or applied twice. The others fight over keys. Afterwards, everybody
// must be served again.
func (r *Run) LoadContended(workers, n, each int, keys []string, faults ...Fault) {
	fight, count := MixedOps(each, keys), Increments(each, "counter")
	r.Load("faults", workers, func(w *Worker) {
		if w.N%n == 0 {
			count(w)
		} else {
			fight(w)
		}
	}, faults...)
	r.CheckLiveness(workers)
	r.ReadBack(append(keys, "counter")...)
}

// RecordRestart calls restart and records when it began and ended.
func (r *Run) RecordRestart(restart func()) {
	from := r.Rec.Now()
	restart()
	r.Restarts = append(r.Restarts, Span{from, r.Rec.Now()})
}
