package rig

import (
	"context"
	"fmt"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/poll"
)

const (
	// OpTimeout is how long a worker waits for one answer.
	OpTimeout = 5 * time.Second
	// ClientTimeout is how long its client program waits. That gives up sooner, so that it gets to say what it knows.
	ClientTimeout = 2 * time.Second
)

// Overdue is the error of something that has not happened in time.
type Overdue struct {
	Err          error
	Since, Until time.Time // when the wait began and ended
}

func (o Overdue) Error() string { return o.Err.Error() }
func (o Overdue) Unwrap() error { return o.Err }

// mark returns e, marked with the wait.
func (o Overdue) mark(e history.Event) history.Event {
	e.Late, e.Value, e.Ago = true, o.Until.Sub(o.Since).Seconds(), time.Since(o.Until).Seconds()
	return e
}

// Slack returns the extra time that the store gets because it is slow to start.
func (r *Run) Slack() time.Duration { return r.adapter.Slack() }

// Within waits for a condition to hold. It returns an Overdue error if that takes longer than limit.
func (r *Run) Within(limit time.Duration, what string, holds func() bool) error {
	began := time.Now()
	switch {
	case poll.Until(r.Ctx, limit, holds):
		return nil
	case r.Ctx.Err() != nil:
		return context.Cause(r.Ctx)
	}
	return Overdue{fmt.Errorf("timed out after %v waiting until %s", limit.Round(100*time.Millisecond), what), began, time.Now()}
}

// HoldsWithin reports whether a condition comes to hold within limit. It ends the goroutine if the run is over.
func (r *Run) HoldsWithin(limit time.Duration, holds func() bool) bool {
	inTime := poll.Until(r.Ctx, limit, holds)
	r.ExitIfAborted()
	return inTime
}

// WaitLimit is a limit for Within that allows for a busy machine.
func (r *Run) WaitLimit() time.Duration { return 2*OpTimeout + r.Slack() }

// Until is Within, with WaitLimit.
func (r *Run) Until(what string, holds func() bool) error {
	return r.Within(r.WaitLimit(), what, holds)
}

// Await is like Until, but ends the run if the condition never holds.
func (r *Run) Await(what string, holds func() bool) { r.Must(r.Until(what, holds)) }

// AwaitExit waits for p to exit. It returns an Overdue error if that takes longer than OpTimeout.
func (r *Run) AwaitExit(p *real.Process) (real.Exit, error) {
	ctx, cancel := context.WithTimeout(r.Ctx, OpTimeout)
	defer cancel()
	began := time.Now()
	exit, err := p.Wait(ctx)
	switch {
	case err == nil:
		return exit, nil
	case r.Ctx.Err() != nil:
		return exit, context.Cause(r.Ctx)
	}
	return exit, Overdue{err, began, time.Now()}
}

// Sleep sleeps for d, or until the run is cancelled.
func (r *Run) Sleep(d time.Duration) { poll.Sleep(r.Ctx, d) }
