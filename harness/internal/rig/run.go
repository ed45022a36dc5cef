package rig

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/text/printed"
	"zeyrho/harness/real"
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

	// Requests records whatever is sent through Send; see History. It is nil unless Job.RecordsRequests is set.
	Requests *curl.Log

	job      Job
	adapter  Adapter
	world    *real.World
	client   *curl.Client
	asides   *history.Recorder // holds the operations of Requests
	once     *curl.Log         // records those of PutOnce and GetOnce
	prints   printed.Log
	server   *Server    // nil unless the store is a single server
	clusters []*Cluster // one for each group of the store

	faultsPending atomic.Bool  // some of the load's faults are still to come
	aborted       atomic.Bool  // see Abort
	setbacks      atomic.Int64 // see maxSetbacks
	giveUp        context.CancelCauseFunc
	storyFailed   func() bool // see Control.StoryFailed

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
	if r.harnessErr == nil {
		r.harnessErr = err
	}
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

// Expect records something that the test saw with its own eyes, apart from the operations, and
// whether it was right. check.Witness(checker) judges it. If one of args is a timeout, or a reply that
// asks for patience, it was wrong only by being late.
func (r *Run) Expect(checker string, ok bool, format string, args ...any) {
	r.RecordObservation(history.Event{Node: checker}, ok, format, args...)
}

// ExpectInTime is like Expect, for something whose only failure may be that it took too long. A busy
// machine is no reason to blame the store.
func (r *Run) ExpectInTime(checker string, ok bool, format string, args ...any) {
	r.RecordObservation(history.Event{Node: checker, Late: !ok}, ok, format, args...)
}

// ExpectAwaited is ExpectInTime for the result of a wait. It records the wait's length, so that a hiccup does not excuse it.
func (r *Run) ExpectAwaited(checker string, err error, format string, args ...any) {
	e := history.Event{Node: checker, Late: err != nil}
	if wait, ok := errors.AsType[Overdue](err); ok {
		e.Value = time.Since(wait.Since).Seconds()
	}
	r.RecordObservation(e, err == nil, format, args...)
}

// RecordObservation is Expect for an event that has more to say, such as a cause. e.Node is the checker.
func (r *Run) RecordObservation(e history.Event, ok bool, format string, args ...any) {
	if !ok && slices.ContainsFunc(args, r.isCutShort) {
		return // the run is undecided, and execute says why
	}
	e.Kind, e.Text = history.Seen, fmt.Sprintf(format, args...)
	if !ok {
		e.Kind = history.Broken
		e.Late = e.Late || slices.ContainsFunc(args, ShowsNoAnswer)
	}
	r.Rec.Event(e)
}

// isCutShort reports whether quoted is a request that got no answer because the whole run's time was up.
func (r *Run) isCutShort(quoted any) bool {
	a, isReply := quoted.(curl.Reply)
	return isReply && a.Err != nil && errors.Is(r.Ctx.Err(), context.DeadlineExceeded)
}

// Scaled returns n, or ten times n at size Full.
func (r *Run) Scaled(n int) int {
	if r.Size == Full {
		return 10 * n
	}
	return n
}
