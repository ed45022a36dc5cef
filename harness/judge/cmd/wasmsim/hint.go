package main

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/util/plain"
)

// hint names the usual cause of a violation, where there is evidence of it.
func (s invocation) hint(ctx context.Context, r wasmsim.Result) ([]string, error) {
	if f := r.DecidingFinding(); f.Verdict != check.Violation || f.Checker == cause.ChallengeChecker {
		return nil, nil
	}
	needsLoss, lossErr := s.failureNeeds(ctx, r, cause.LostWrites, func(j *wasmsim.Job) { j.KeepsWrites = true })
	needsHold, holdErr := s.failureNeeds(ctx, r, wasmsim.GoroutineHeldUpCode, func(j *wasmsim.Job) { j.NoGoroutineHolds = true })
	if err := cmp.Or(lossErr, holdErr); err != nil {
		return nil, err
	}

	text := ""
	switch tb, _ := nodeoutput.FirstTraceback(*r.History); {
	case strings.Contains(tb.Error, "out of memory"):
		text = "A process has 128 MiB here. Look for a slice or a map that grows in a loop."
	case keepsSplittingVotes(r):
		text = "Term after term, several nodes become candidates together and split the vote. Is the election timeout random, drawn again at each reset, and in the right unit (task 07.4)?"
	case needsHold && wasRequestHeldUp(r):
		text = "This run passes if no goroutine is held up, and one was just as SetMembers arrived. Other changes may have overtaken it. Check a list under the same lock as its append."
	case needsHold && wasJustHeldUp(r):
		text = "This run passes if no goroutine is held up, so look at the line where one last was. Is what it had checked before that line still true after it?"
	case needsLoss && strings.Contains(tb.Error, `'\x00'`):
		text = "A power failure can keep the end of a write and lose its beginning, which then reads as zeros. If that is the log's last write, truncate it like any torn tail (task 04.4). Any other file must be synced before it is renamed."
	case needsLoss:
		text = "This run passes if power failures lose nothing, so look at the data that they lost. A store must start without it, and must not have told anybody that it was safe."
	}
	return plain.Wrap(text, wrapWidth), nil
}

// failureNeeds reports whether r has an event with that code, and passes once disable has ruled such events
// out.
func (s invocation) failureNeeds(ctx context.Context, r wasmsim.Result, code string, disable func(*wasmsim.Job)) (bool, error) {
	if !slices.ContainsFunc(r.History.Events, func(e history.Event) bool { return e.Code == code }) {
		return false, nil
	}
	job := r.Job
	job.WithHistory = false
	disable(&job)
	rerun, err := s.pool.Run(ctx, job)
	return rerun.DecidingFinding().Verdict == check.Pass, err
}

// keepsSplittingVotes reports whether the store has stalled with more split votes than chance explains.
func keepsSplittingVotes(r wasmsim.Result) bool {
	const many = 10
	split, all := rafttrace.SplitVotes(*r.History)
	return r.DecidingFinding().Checker == cause.LivenessChecker && split >= many && 4*split >= 3*all
}

// wasRequestHeldUp reports whether a goroutine was held up at the instant at which its node was asked for a change.
func wasRequestHeldUp(r wasmsim.Result) bool {
	var asked history.Event
	return slices.ContainsFunc(r.History.Events, func(e history.Event) bool {
		if e.Code == wasmsim.RequestCode {
			asked = e
		}
		return e.Code == wasmsim.GoroutineHeldUpCode && e.Node == asked.Node && e.At == asked.At
	})
}

// wasJustHeldUp reports whether a goroutine was let go at about the time of the violation. An earlier hold may
// merely have shifted everything after it.
func wasJustHeldUp(r wasmsim.Result) bool {
	const about = int64(50 * time.Millisecond)
	end := cmp.Or(rafttrace.EndOf(*r.History, r.DecidingFinding().Ops), int64(r.Simulated))
	return slices.ContainsFunc(r.History.Events, func(e history.Event) bool {
		return e.Code == wasmsim.GoroutineHeldUpCode && e.At <= end && end <= e.Until+about
	})
}
