package rig

import (
	"context"
	"errors"
	"fmt"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
)

// This file records what a test sees with its own eyes. A busy machine may excuse a store that was late, but never one
// that was wrong. So an assertion that can fail by lateness takes the wait, the reply or the error as a parameter.
// Its text decides nothing. The assertions about a reply are in run_requests.go.

// Expect records something that the test saw, apart from the operations, and whether it was right.
// check.Witness(checker) judges it.
func (r *Run) Expect(checker string, ok bool, format string, args ...any) {
	r.RecordObservation(history.Event{Node: checker}, ok, format, args...)
}

// ExpectResult is like Expect, for something that has ended with err. If that is a timeout, the store was only late.
func (r *Run) ExpectResult(checker string, err error, ok bool, format string, args ...any) {
	r.RecordObservation(lateIfTimeout(err, history.Event{Node: checker}), ok, format, args...)
}

// ExpectInTime is like Expect, for something that may only have taken too long. The wait for it began at since.
func (r *Run) ExpectInTime(checker string, since time.Time, ok bool, format string, args ...any) {
	r.RecordObservation(LateSince(since, history.Event{Node: checker}), ok, format, args...)
}

// ExpectNoElection is like Expect, for a leader that must have kept its place from since until now.
func (r *Run) ExpectNoElection(checker string, since time.Time, ok bool, format string, args ...any) {
	r.RecordObservation(LateSince(since, history.Event{Node: checker, Code: cause.Deposed}), ok, format, args...)
}

// ExpectAwaited is ExpectInTime for the result of Within or AwaitExit.
func (r *Run) ExpectAwaited(checker string, err error, format string, args ...any) {
	if isCutShort := r.isOutOfTime() && errors.Is(err, context.Cause(r.Ctx)); !isCutShort {
		r.RecordObservation(lateIfOverdue(err, history.Event{Node: checker}), err == nil, format, args...)
	}
}

// ExpectNoneUnanswered is like Expect, and objects to each of ops. They have got no answer, and should have.
func (r *Run) ExpectNoneUnanswered(checker string, ops []history.Op, format string, args ...any) {
	if len(ops) == 0 {
		r.Expect(checker, true, format, args...)
	}
	for _, op := range ops {
		w := waitFor(op)
		ago := time.Duration(r.Rec.Now()) - w.to
		r.RecordObservation(history.Event{Node: checker, Late: true, Value: (w.to - w.from).Seconds(), Ago: ago.Seconds()}, false, format, args...)
	}
}

// LateSince returns e, marked as the end of a wait in vain.
func LateSince(since time.Time, e history.Event) history.Event {
	e.Late, e.Value = true, time.Since(since).Seconds()
	return e
}

// lateIfOverdue returns e, marked with the wait if err is an Overdue error or a timeout.
func lateIfOverdue(err error, e history.Event) history.Event {
	if overdue, ok := errors.AsType[Overdue](err); ok {
		return overdue.mark(e)
	}
	return lateIfTimeout(err, e)
}

// lateIfTimeout returns e, marked with a wait if err is a timeout.
func lateIfTimeout(err error, e history.Event) history.Event {
	if err != nil && namesTimeout(err.Error()) {
		e.Late, e.Value = true, ClientTimeout.Seconds() // no limit is shorter; after an earlier hold-up, there was time to answer
	}
	return e
}

// RecordObservation is Expect for an event that has more to say, such as a cause. e.Node is the checker.
// If the store was only late, e must say so.
func (r *Run) RecordObservation(e history.Event, ok bool, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if ok {
		r.Rec.Event(history.Event{Kind: history.Seen, Node: e.Node, Text: text})
		return
	}
	e.Kind, e.Text = history.Broken, text
	r.Rec.Event(e)
}

// isOutOfTime reports whether the whole run's time is up. A wait that this cuts short blames nobody: the run is
// undecided, and execute says why.
func (r *Run) isOutOfTime() bool { return errors.Is(r.Ctx.Err(), context.DeadlineExceeded) }
