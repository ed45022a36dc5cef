package rig

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

// Worker is a user: it asks, waits for the answer, and then asks something else. It works through a
// client process. If that dies or does not answer, the worker starts a new one, as a user would. A
// Worker is not safe for concurrent use.
type Worker struct {
	R          *Run
	N          int // its number in the run
	Rand       *rand.Rand
	Rec        *history.Client
	proc       atomic.Pointer[real.Client] // nil until the next operation starts one
	busy       atomic.Bool                 // whether it is working in a phase
	ValuesMade int                         // how many values it has made up
	Pad        int                         // bytes of padding for each value

	// Impatient makes it give up a request sooner than the protocol allows, so that it gets round to
	// other nodes while one is away. Only a phase with faults may set it.
	Impatient bool

	procConfig string        // the nodes that proc knows, its read level and its timeout
	startSlack time.Duration // the adapter's slack when proc was given its timeout

	// Only in a cluster:
	KnownNodes []int  // the nodes that it knows, in the order it tries them; nil means all
	Level      string // its read level; "" means the freshest
}

// Name returns the name of the worker's process.
func (w *Worker) Name() string { return fmt.Sprintf("client %d", w.N) }

// worker returns a worker by its number.
func (r *Run) worker(n int) *Worker {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.pool) <= n {
		i := len(r.pool)
		w := &Worker{R: r, N: i, Rand: rand.New(rand.NewPCG(r.Seed, uint64(100+i))), Rec: r.Rec.Client()}
		r.pool = append(r.pool, w)
	}
	r.pool[n].busy.Store(true)
	return r.pool[n]
}

// Close ends the worker's process.
func (w *Worker) Close() {
	if p := w.proc.Swap(nil); p != nil {
		p.Kill()
	}
}

// Current returns the worker's process, or nil.
func (w *Worker) Current() *real.Client { return w.proc.Load() }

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
	w.startSlack = w.R.Slack()
	p := w.R.control().LaunchClient(w.R.adapter.ClientSpec(w, w.address()))
	w.proc.Store(p)
	w.procConfig = knows
	return p
}

// address returns where the worker's client finds the store. In a cluster, that is w.KnownNodes. If that is nil, it is
// all nodes of the first group, and the workers take turns as to which comes first.
func (w *Worker) address() string {
	switch {
	case w.R.server != nil:
		return w.R.server.Proxy(w.N).URL()
	case w.R.clusters == nil:
		return ""
	}
	c, among := w.R.clusters[0], w.KnownNodes
	if among == nil {
		for i := range c.Group.Nodes {
			among = append(among, 1+(w.N+i)%c.Group.Nodes)
		}
	}
	return c.Addresses(among...)
}

// Do asks for op and records it.
func (w *Worker) Do(op history.Op) history.Op {
	ctx, cancel := context.WithTimeout(w.R.Ctx, OpTimeout+w.R.Slack())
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
	a = w.R.unlessExamined(a)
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
	return cmp.Or(w.R.job.Patience, ClientTimeout)
}

// longWait is how long a failed operation must have waited to be a setback: nearly as long as its
// client allows, and at least a second. A patient client may well sit out an election.
func (w *Worker) longWait() time.Duration {
	byClient := max(time.Second, w.Timeout()-time.Second) + w.startSlack
	return min(byClient, OpTimeout-time.Second+w.R.Slack()) // Do may give up first, if the slack has shrunk
}

// maxSetbacks is how many setbacks end a run, because its verdict will not get any better. A setback
// is an operation that waited long and in vain, or a client that exited by itself.
const maxSetbacks = 8

// HadSetback reports whether any worker has had a setback so far.
func (r *Run) HadSetback() bool { return r.setbacks.Load() > 0 }

// countSetback counts one setback; see maxSetbacks.
func (r *Run) countSetback() {
	if r.setbacks.Add(1) == maxSetbacks {
		r.adapter.ExamineSilence()
		r.giveUp(fmt.Errorf("the run was stopped early, after %d timeouts or unexpected client exits", maxSetbacks))
	}
}

// Get reads a key.
func (w *Worker) Get(key string) history.Op {
	return w.Do(history.Op{Kind: history.Get, Key: key})
}

// Put writes a value; cond is the version that the key must have, nil for any.
func (w *Worker) Put(key, value string, cond *uint64) history.Op {
	return w.Do(history.Op{Kind: history.Put, Key: key, Value: value, If: cond})
}

// Delete deletes a key; cond is as for Put.
func (w *Worker) Delete(key string, cond *uint64) history.Op {
	return w.Do(history.Op{Kind: history.Delete, Key: key, If: cond})
}

// Scan lists one page of the keys that begin with prefix.
func (w *Worker) Scan(prefix, after string, limit int) history.Op {
	return w.Do(history.Op{Kind: history.Scan, Key: prefix, After: after, Limit: limit})
}

// ScanAll scans the whole store, page by page.
func (w *Worker) ScanAll() {
	for after := ""; ; {
		op := w.Scan("", after, 0)
		if op.Outcome != history.OK || !op.More {
			return
		}
		after = op.Items[len(op.Items)-1].Key
	}
}

// Require ends the run unless op was acknowledged. It is for a write that the rest of a test takes for granted:
// without it, the test would blame the store for losing data that it never had, or pass without evidence. Whether
// the failure itself is the store's fault is left to the checkers.
func (w *Worker) Require(op history.Op) {
	if op.Outcome == history.OK {
		return
	}
	if w.R.Ctx.Err() == nil {
		text := fmt.Sprintf("this test builds on a write that was not acknowledged: %s: %s", describe.Request(op), op.Error)
		w.R.Rec.Event(history.Event{Kind: history.Trouble, Text: text})
	}
	w.R.Abort()
}

// HasMoreWork reports whether a worker that has finished done of its n operations must do another. After
// n, it carries on at an easy pace for as long as faults are still to come.
func (w *Worker) HasMoreWork(done, n int) bool {
	staysBusy := w.R.server == nil && w.R.clusters == nil // without a server, a fault needs a busy client to strike
	if done >= n && w.R.FaultsPending() && !staysBusy {
		w.R.Sleep(50 * time.Millisecond)
	}
	return w.R.Ctx.Err() == nil && (done < n || w.R.FaultsPending())
}

// Value makes up a value that nobody has written before.
func (w *Worker) Value() string {
	w.ValuesMade++
	return fmt.Sprintf("w%d-%d", w.N, w.ValuesMade) + strings.Repeat("+", w.Pad)
}
