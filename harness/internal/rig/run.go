package rig

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/printed"
	"zeyrho/harness/real"
)

// Run is one run of a cell: its processes, its workers, and the recorder that
// writes down what happens.
type Run struct {
	Runner        *Runner
	Ctx           context.Context
	Cell          Cell
	Seed          uint64
	Dir           string // holds the files of the store under test
	World         *real.World
	Rec           *history.Recorder
	Rand          *rand.Rand // draws the faults; workers have their own
	httpClient    http.Client
	Prints        printed.Log // what a reader's store prints
	Adapter       adapter
	Sys           system
	Clusters      []*Cluster              // one for each group of the topology, if the harness starts them
	FaultsPending atomic.Bool             // some of the load's faults are still to come
	Aborted       atomic.Bool             // see must
	Setbacks      atomic.Int64            // operations that nobody answered
	GiveUp        context.CancelCauseFunc // ends the run

	Mu         sync.Mutex
	HarnessErr error           // the first thing that the harness itself could not do
	pool       []*Worker       // all workers so far; a phase with n workers uses the first n
	Procs      []*real.Process // every program of the step that was started
	lastVictim *Worker         // the worker that someWorker picked last
	Restarts   []Span          // when the server was being restarted on purpose
	DriverOps  []history.Op    // operations that a driver recorded; they replace the run's own
	Findings   []check.Finding // a driver's findings, if nobody wants the run's history
}

// Fail notes that the harness could not do something. The run goes on, but its
// verdict cannot be a pass.
func (r *Run) Fail(err error) {
	r.Mu.Lock()
	defer r.Mu.Unlock()
	if r.HarnessErr == nil {
		r.HarnessErr = err
	}
}

// Must ends the run if err is not nil: the harness could not do something that the rest depends on.
// Like t.Fatal, it ends the calling goroutine. The other goroutines end with their phase.
func (r *Run) Must(err error) {
	if err != nil {
		r.Fail(err)
		r.Aborted.Store(true)
		runtime.Goexit()
	}
}

// ExitIfAborted ends the goroutine if the run is over.
func (r *Run) ExitIfAborted() {
	if r.Aborted.Load() || r.Ctx.Err() != nil {
		runtime.Goexit()
	}
}

// Note writes an event into the history.
func (r *Run) Note(node, format string, args ...any) {
	r.Rec.Event(history.Event{Kind: history.Note, Node: node, Text: fmt.Sprintf(format, args...)})
}

// RecordFault writes a fault into the history.
func (r *Run) RecordFault(node, text string) {
	r.Rec.Event(history.Event{Kind: history.Fault, Node: node, Text: text})
}

// Expect records something that the harness saw with its own eyes, apart from the operations, and
// whether it was as promised. check.Witness judges it. If one of args is a timeout, or a reply that
// asks for patience, the promise was broken only by being late.
func (r *Run) Expect(checker string, ok bool, format string, args ...any) {
	r.RecordObservation(history.Event{Node: checker}, ok, format, args...)
}

// ExpectInTime is like expect, for something whose only failure may be that it took too long. A busy
// machine is no reason to blame the store.
func (r *Run) ExpectInTime(checker string, ok bool, format string, args ...any) {
	r.RecordObservation(history.Event{Node: checker, Late: !ok}, ok, format, args...)
}

func (r *Run) RecordObservation(e history.Event, ok bool, format string, args ...any) {
	e.Kind, e.Text = history.Seen, fmt.Sprintf(format, args...)
	if !ok {
		e.Kind = history.Broken
		e.Late = e.Late || slices.ContainsFunc(args, ShowsNoAnswer)
	}
	r.Rec.Event(e)
}

// Scaled returns n, or ten times n at size Full.
func (r *Run) Scaled(n int) int {
	if r.Runner.Size == Full {
		return 10 * n
	}
	return n
}

// Within waits for a condition to hold. It returns an overdue error if that takes longer than
// limit. It looks often if looking is cheap, for scripts in which a moment counts.
func (r *Run) Within(limit time.Duration, what string, holds func() bool) error {
	began := time.Now()
	for {
		looked := time.Now()
		if holds() {
			return nil
		}
		if r.Ctx.Err() != nil {
			return context.Cause(r.Ctx)
		}
		if time.Since(began) > limit {
			return Overdue{fmt.Errorf("waited %v %s: %s", limit.Round(100*time.Millisecond), inVain, what), began}
		}
		r.Sleep(min(2*time.Millisecond+50*time.Since(looked), 20*time.Millisecond))
	}
}

// Overdue is the error of something that has not happened in time.
type Overdue struct {
	error
	since time.Time // when the wait began
}

func (o Overdue) Unwrap() error { return o.error }

// reworded returns the same wait with another message.
func (o Overdue) reworded(err error) Overdue { return Overdue{err, o.since} }

const inVain = "in vain for this"

// Until is like within, with a limit that allows for a busy machine.
func (r *Run) Until(what string, holds func() bool) error {
	return r.Within(2*OpTimeout+r.Adapter.StartSlack(), what, holds)
}

// Await is like until, but ends the run if the condition never holds.
func (r *Run) Await(what string, holds func() bool) { r.Must(r.Until(what, holds)) }

// Sleep sleeps for d, or until the run is cancelled.
func (r *Run) Sleep(d time.Duration) {
	select {
	case <-time.After(d):
	case <-r.Ctx.Done():
	}
}
