package rig

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/rig/real"
)

// Run is one run of a test, as the test sees it: the store, its clients, and the recorder that writes
// down what happens.
type Run struct {
	Ctx  context.Context
	Seed uint64
	Rand *rand.Rand // draws the faults; workers have their own
	Rec  *history.Recorder
	Dir  string // holds the files of the store under test
	Size Size

	requester

	job      Job
	adapter  Adapter
	world    *real.World
	asides   *history.Recorder // holds the operations of Requests
	prints   nodeoutput.Log
	server   *Server    // nil unless the store is a single server
	clusters []*Cluster // one for each group of the store

	faultsPending atomic.Bool  // some of the load's faults are still to come
	aborted       atomic.Bool  // see Abort
	setbacks      atomic.Int64 // see maxSetbacks
	lastLook      atomic.Int64 // the time up to which hold-ups have been recorded
	giveUp        context.CancelCauseFunc
	plotFailed    func() bool // see Control.PlotFailed

	mu         sync.Mutex
	harnessErr error           // the first thing that the harness itself could not do
	pool       []*Worker       // all workers so far; a phase with n workers uses the first n
	processes  []*real.Process // every program that was started
	lastVictim *Worker         // the worker that SomeWorker picked last

	storeProcesses []*real.Process // every program that was started, tracked or not, apart from the clients
}

// Fail notes that the harness could not do something. The run goes on, but its
// verdict cannot be a pass.
func (r *Run) Fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.harnessErr = cmp.Or(r.harnessErr, err)
}

// Must ends the run if err is not nil: the harness could not do something that the rest depends on.
func (r *Run) Must(err error) {
	if err != nil {
		r.Fail(err)
		r.Abort()
	}
}

// Abort ends the run, and leaves the verdict to what has been recorded. Like t.Fatal, it ends the calling
// goroutine. The other goroutines end with their phase.
func (r *Run) Abort() {
	r.aborted.Store(true)
	runtime.Goexit()
}

// ExitIfAborted ends the goroutine if the run is over.
func (r *Run) ExitIfAborted() {
	if r.aborted.Load() || r.Ctx.Err() != nil {
		runtime.Goexit()
	}
}

// Note writes an event into the history.
func (r *Run) Note(node, format string, args ...any) {
	r.Rec.Event(history.Event{Kind: history.Note, Node: node, Text: fmt.Sprintf(format, args...)})
}

// NoteNodes notes under label who leads and what each node waits for, if the nodes tell.
func (r *Run) NoteNodes(label string) {
	if text := r.adapter.DescribeNodes(); text != "" {
		r.Note(label, "%s", text)
	}
}

// RecordFault writes a fault into the history.
func (r *Run) RecordFault(node, text string) {
	r.Rec.Event(history.Event{Kind: history.Fault, Node: node, Text: text})
}

// Scaled returns n, or ten times n at size Full.
func (r *Run) Scaled(n int) int {
	if r.Size == Full {
		return 10 * n
	}
	return n
}
