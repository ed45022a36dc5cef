package rig

import (
	"errors"
	"slices"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// WaitedInVain reports whether op has waited long, and has not been served.
func WaitedInVain(op history.Op) bool { return op.Outcome != history.OK && GaveUp(op) }

// unlessExamined returns a, unless setbacks have led to Adapter.ExamineSilence. Its probes may write, and are not in
// the history, so a right answer could look wrong. The caller then waits for the run to end, and its outcome is unknown.
func (r *Run) unlessExamined(a history.Answer) history.Answer {
	if r.setbacks.Load() < maxSetbacks {
		return a
	}
	<-r.Ctx.Done()
	return history.Answer{Outcome: history.Unknown, Error: check.CutShort}
}

// failedAfterSilence reports whether a test that has ended calls for Adapter.ExamineSilence.
func (r *Run) failedAfterSilence() bool {
	if r.Ctx.Err() != nil {
		return false
	}
	h := r.History()
	isSilence := func(e history.Event) bool { return e.Late || e.Kind == history.Overdue || e.Kind == history.Trouble }
	switch {
	case errors.As(r.harnessErr, new(Overdue)), slices.ContainsFunc(h.Events, isSilence):
		return true
	case !slices.ContainsFunc(h.Ops, WaitedInVain):
		return false
	}
	ending := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Code == cause.Ending })
	waitedInEnding := func(op history.Op) bool { return ending >= 0 && op.Call >= h.Events[ending].At && WaitedInVain(op) }
	return r.harnessErr != nil || r.plotFailed() || slices.ContainsFunc(h.Ops, waitedInEnding) && r.HasViolation()
}
