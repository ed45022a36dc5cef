package rig

import (
	"errors"
	"slices"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/rig/cause"
)

// Examiner is an Adapter that can find out why a store does not answer.
type Examiner interface {
	// ExamineSilence is called if a run has waited in vain and can no longer pass. The programs are still
	// running, and so may the test be.
	ExamineSilence()
}

// WaitedInVain reports whether op has waited long, and has not been served.
func WaitedInVain(op history.Op) bool { return op.Outcome != history.OK && GaveUp(op) }

func (r *Run) examineSilence() {
	if e, ok := r.adapter.(Examiner); ok {
		e.ExamineSilence()
	}
}

// unlessExamined returns a, unless setbacks have brought in an Examiner. Its probes may write, and are not in the
// history, so a right answer could look wrong. The caller then waits for the run to end, and its outcome is unknown.
func (r *Run) unlessExamined(a history.Answer) history.Answer {
	if _, ok := r.adapter.(Examiner); !ok || r.setbacks.Load() < maxSetbacks {
		return a
	}
	<-r.Ctx.Done()
	return history.Answer{Outcome: history.Unknown, Error: check.CutShort}
}

// failedAfterSilence reports whether a test that has ended calls for an Examiner.
func (r *Run) failedAfterSilence() bool {
	if _, ok := r.adapter.(Examiner); !ok || r.Ctx.Err() != nil {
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
	return r.harnessErr != nil || r.storyFailed() || slices.ContainsFunc(h.Ops, waitedInEnding) && r.HasViolation()
}
