package rig

import (
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// maxWindDown is how long a run may take to end its programs and judge its history, once its context has ended.
const maxWindDown = 2 * time.Minute

// withWatchdog returns what run returns. If run hangs beyond the end of r.ctx, it is left behind, and the
// outcome is inconclusive. Otherwise one process that cannot be killed would keep every later verdict back.
func (r *Run) withWatchdog(run func() Outcome) Outcome {
	done := make(chan Outcome, 1)
	go func() { done <- run() }()
	select {
	case out := <-done:
		return out
	case <-r.Ctx.Done():
	}
	select {
	case out := <-done:
		return out
	case <-time.After(maxWindDown):
		return r.hungOutcome()
	}
}

func (r *Run) hungOutcome() Outcome {
	reason := fmt.Sprintf("the harness could not end this run within %v. That is not the store's fault", maxWindDown)
	if file, err := writeStacks(); err == nil {
		reason += ". Please report it, with the file " + file
	}
	r.Rec.Event(history.Event{Kind: history.Trouble, Text: reason})
	finding := check.Finding{Checker: cause.HarnessChecker, Verdict: check.Inconclusive, Reason: reason}
	return Outcome{Findings: []check.Finding{finding}, History: r.Rec.History(), Dir: r.Dir}
}

// writeStacks writes the stacks of all goroutines into a new file, which outlives the runner's directory.
func writeStacks() (file string, err error) {
	f, err := os.CreateTemp("", "zeyrho-hung-*.txt")
	if err != nil {
		return "", err
	}
	const likeAPanic = 2
	return f.Name(), errors.Join(pprof.Lookup("goroutine").WriteTo(f, likeAPanic), f.Close())
}
