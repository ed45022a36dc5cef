package rig

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/rig/cause"
)

// This file records what a test sees with its own eyes. An assertion about time says which wait it is about.

// Expect records something that the test saw, apart from the operations, and whether it was right.
// check.Witness(checker) judges it. If one of args is a timeout, or a reply that settles nothing, it was wrong
// only by being late.
func (r *Run) Expect(checker string, ok bool, format string, args ...any) {
	e := history.Event{Node: checker}
	if !ok {
		e = markIfAnyLate(e, args)
	}
	r.RecordObservation(e, ok, format, args...)
}

// markIfAnyLate returns e, marked with the wait for the first of args that is a missing or indefinite answer.
func markIfAnyLate(e history.Event, args []any) history.Event {
	for _, quoted := range args {
		if marked := markIfLate(e, quoted); marked.Late {
			return marked
		}
	}
	return e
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
	if !r.isCutShort(err) {
		r.RecordObservation(markIfLate(history.Event{Node: checker}, err), err == nil, format, args...)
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

// LateIfIndefinite returns e, marked with the wait for a if a settles nothing. That wait ended at the given time.
func LateIfIndefinite(a curl.Reply, ended time.Time, e history.Event) history.Event {
	if a.IsDefinite() {
		return e
	}
	return Overdue{Since: ended.Add(-a.Waited), Until: ended}.mark(e)
}

// RecordObservation is Expect for an event that has more to say, such as a cause. e.Node is the checker.
// If the store was only late, e must say so.
func (r *Run) RecordObservation(e history.Event, ok bool, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if ok {
		r.Rec.Event(history.Event{Kind: history.Seen, Node: e.Node, Text: text})
		return
	}
	if slices.ContainsFunc(args, r.isCutShort) {
		return // the run is undecided, and execute says why
	}
	e.Kind, e.Text = history.Broken, text
	r.Rec.Event(e)
}

// isCutShort reports whether quoted is a request or a wait that came to nothing because the whole run's time was up.
func (r *Run) isCutShort(quoted any) bool {
	switch q := quoted.(type) {
	case curl.Reply:
		return q.Err != nil && r.isOutOfTime()
	case error:
		return r.isOutOfTime() && errors.Is(q, context.Cause(r.Ctx))
	}
	return false
}

func (r *Run) isOutOfTime() bool { return errors.Is(r.Ctx.Err(), context.DeadlineExceeded) }
