package rig

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/real"
)

// Worker is a user: it asks, waits for the answer, and then asks something else. It works through a
// client process. If that dies or does not answer, the worker starts a new one, as a user would. A
// Worker is not safe for concurrent use.
type Worker struct {
	R          *Run
	N          int // its number in the run
	Rand       *rand.Rand
	Rec        *history.Client
	proc       *real.Client // nil until the next operation starts one; guarded by Run.mu
	busy       bool         // whether it is working in a phase; guarded by Run.mu
	ValuesMade int          // how many values it has made up
	Pad        int          // bytes of padding for each value

	// Impatient makes it give up a request sooner than the protocol allows, so that it gets round to
	// other nodes while one is away. Only a phase with faults may set it.
	Impatient bool

	procConfig string        // the nodes that proc knows, its read level and its timeout
	startSlack time.Duration // the adapter's slack when proc was given its timeout

	// Only in a cluster:
	KnownNodes []int  // the nodes that it knows, in the order it tries them; nil means all
	Level      string // its read level; "" means the freshest
	// writesUniqueKeys makes every fourth operation of mixedOps a write to a key that is never written again. So
	// at the end, on every node, each of these writes is either found or missed.
	writesUniqueKeys bool
}

func (w *Worker) Name() string { return fmt.Sprintf("client %d", w.N) }

// worker returns a worker by its number.
func (r *Run) worker(n int) *Worker {
	r.Mu.Lock()
	defer r.Mu.Unlock()
	for len(r.pool) <= n {
		i := len(r.pool)
		w := &Worker{R: r, N: i, Rand: rand.New(rand.NewPCG(r.Seed, uint64(100+i))), Rec: r.Rec.Client()}
		_, w.writesUniqueKeys = r.OnlyCluster()
		r.pool = append(r.pool, w)
	}
	r.pool[n].busy = true
	return r.pool[n]
}

// endPhase ends the worker's part in a phase. Its process stays.
func (w *Worker) endPhase() {
	w.R.Mu.Lock()
	defer w.R.Mu.Unlock()
	w.busy = false
}

// Close ends the worker's process.
func (w *Worker) Close() {
	if p := w.swapProcess(nil); p != nil {
		p.Kill()
	}
}

// swapProcess replaces the worker's process with next and returns the old one.
func (w *Worker) swapProcess(next *real.Client) *real.Client {
	w.R.Mu.Lock()
	defer w.R.Mu.Unlock()
	p := w.proc
	w.proc = next
	return p
}

// Current returns the worker's process, or nil.
func (w *Worker) Current() *real.Client {
	w.R.Mu.Lock()
	defer w.R.Mu.Unlock()
	return w.proc
}

// Client returns the worker's process. It starts one if there is none that knows the right nodes.
// To the store, a new process is a new client.
func (w *Worker) Client() *real.Client {
	knows := fmt.Sprint(w.KnownNodes, w.Level, w.Timeout())
	if p := w.Current(); p != nil {
		switch {
		case !p.Ended() && w.procConfig == knows:
			return p
		case p.Ended() && p.Exit().Signal == 0:
			w.R.countSetback() // it ended by itself; see recordCrashes
		}
		w.Close()
		w.Rec = w.R.Rec.Client()
	}
	w.startSlack = w.R.Adapter.StartSlack()
	p := w.R.LaunchClient(w.R.Sys.spec(w))
	w.swapProcess(p)
	w.procConfig = knows
	return p
}

// Do asks for op and records it.
func (w *Worker) Do(op history.Op) history.Op {
	ctx, cancel := context.WithTimeout(w.R.Ctx, OpTimeout+w.R.Adapter.StartSlack())
	defer cancel()
	if op.Kind == history.Get || op.Kind == history.Scan {
		op.Level = w.Level
	}
	p, began := w.Client(), time.Now()
	call := w.Rec.Begin(op)
	a, err := p.Do(ctx, op)
	if err != nil {
		w.R.Fail(fmt.Errorf("client %d: %w", w.N, err))
		a.Outcome, a.Error = history.Unknown, err.Error()
		w.Close() // there is no telling which request its next answer would belong to
	}
	if a.Outcome == history.Unknown && ctx.Err() != nil {
		w.Close() // it may still answer, but nobody waits any longer
	}
	if a.Outcome != history.OK && w.R.Ctx.Err() != nil {
		a.Error = check.CutShort
	}
	if a.Outcome != history.OK && time.Since(began) > w.longWait() {
		w.R.countSetback()
	}
	if op.Level != "" && len(w.KnownNodes) == 1 {
		a.Node = NodeName(w.KnownNodes[0])
	}
	return call.End(a)
}

// Timeout is how long the worker's client waits for an answer.
func (w *Worker) Timeout() time.Duration {
	if w.Impatient {
		return 500 * time.Millisecond
	}
	return cmp.Or(w.R.Cell.Patience, ClientTimeout)
}

// longWait is how long a failed operation must have waited to be a setback: nearly as long as its
// client allows, and at least a second. A patient client may well sit out an election.
func (w *Worker) longWait() time.Duration {
	return max(time.Second, w.Timeout()-time.Second) + min(w.startSlack, w.R.Adapter.StartSlack())
}

// maxSetbacks is how many setbacks end a run, because its verdict will not get any better. A setback
// is an operation that waited long and in vain, or a client that exited by itself.
const maxSetbacks = 8

// countSetback counts one setback; see maxSetbacks.
func (r *Run) countSetback() {
	if r.Setbacks.Add(1) == maxSetbacks {
		r.GiveUp(fmt.Errorf("the run was cut short after %d operations that waited in vain, or clients that ended by themselves", maxSetbacks))
	}
}

func (w *Worker) Get(key string) history.Op {
	return w.Do(history.Op{Kind: history.Get, Key: key})
}

// Put writes a value; cond is the version that the key must have, nil for any.
func (w *Worker) Put(key, value string, cond *uint64) history.Op {
	return w.Do(history.Op{Kind: history.Put, Key: key, Value: value, If: cond})
}

func (w *Worker) Delete(key string, cond *uint64) history.Op {
	return w.Do(history.Op{Kind: history.Delete, Key: key, If: cond})
}

func (w *Worker) Scan(prefix, after string, limit int) history.Op {
	return w.Do(history.Op{Kind: history.Scan, Key: prefix, After: after, Limit: limit})
}

// scanAll scans the whole store, page by page.
func (w *Worker) scanAll() {
	for after := ""; ; {
		op := w.Scan("", after, 0)
		if op.Outcome != history.OK || !op.More {
			return
		}
		after = op.Items[len(op.Items)-1].Key
	}
}

// HasMoreWork reports whether a worker that has finished done of its n operations must do another. After
// n, it carries on at an easy pace for as long as faults are still to come.
func (w *Worker) HasMoreWork(done, n int) bool {
	staysBusy := feature.SharedFile.In(w.R.Cell.Column) // the faults of a shared file need a busy worker
	if done >= n && w.R.FaultsPending.Load() && !staysBusy {
		w.R.Sleep(50 * time.Millisecond)
	}
	return w.R.Ctx.Err() == nil && (done < n || w.R.FaultsPending.Load())
}

// Value makes up a value that nobody has written before.
func (w *Worker) Value() string {
	w.ValuesMade++
	return fmt.Sprintf("w%d-%d", w.N, w.ValuesMade) + strings.Repeat("+", w.Pad)
}

// KillClients kills the process of every worker.
func (r *Run) KillClients() {
	r.Mu.Lock()
	workers := slices.Clone(r.pool)
	r.Mu.Unlock()
	for _, w := range workers {
		if p := w.Current(); p != nil {
			p.Kill()
		}
	}
}
