package judge

import (
	"context"
	"slices"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/judge/grade"
	"zeyrho/harness/internal/judge/stages"
)

// This file decides when a test is run again: if its run could not be judged, or if the judge's
// own instruments have made it fail. Those are starting several copies of the store at once, and
// filtering its system calls. A rule that rests on the clock counts only if nothing else runs. Any
// other ✗ stays, since a rare bug may never show a second time.

// retryReasonFor says, for each instrument, why a run that it has spoilt does not count.
var retryReasonFor = map[string]string{
	cause.ConcurrentStarts: "runs again. Your store did not start beside other starts, but it does alone. Does its command compile it? " +
		"From here on, starts and tests run one at a time, which takes longer.",
	cause.SyscallFilter: "runs again. Your store starts only if the judge does not watch its system calls. Does its launcher gain privileges, as a snap does? " +
		"From here on, the judge does not cut the power, so a missing sync may go unnoticed.",
}

// judgeTest returns the verdict on a test. Every run but the first has the machine to itself.
// Once ctx has ended, its verdict means nothing.
func (j *judgeRun) judgeTest(ctx context.Context, test placedTest) verdict {
	v, concurrent := j.runConcurrently(ctx, test)
	needsQuiet := concurrent && !test.exclusive && v.restsOnClock()
	if ctx.Err() != nil || concurrent && v.result != grade.Inconclusive && !v.failedToStart() && !needsQuiet {
		return v
	}

	j.runLock.Lock()
	defer j.runLock.Unlock()
	if needsQuiet {
		j.showRetry(test)
	}
	if !concurrent || needsQuiet {
		v = j.runTestOnce(ctx, test)
	}
	if needsQuiet {
		v.retryReasons = []string{"saw a node that was late while other tests ran; trying once more, alone"}
	}
	othersRan, retried := concurrent && !test.exclusive && !needsQuiet, false
	for ctx.Err() == nil {
		var why string
		if v.result == grade.Inconclusive && !retried && !v.proposesMap() {
			why, retried = "could not be judged; trying once more", true
		} else if why = j.disableInterference(ctx, v, othersRan); why == "" {
			break
		}
		j.showRetry(test)
		reasons := append(v.retryReasons, why)
		v, othersRan = j.runTestOnce(ctx, test), false
		v.retryReasons = reasons
	}
	return v
}

// runConcurrently runs a test, and reports whether it has. It does not if the store needs the machine to itself.
func (j *judgeRun) runConcurrently(ctx context.Context, test placedTest) (v verdict, ran bool) {
	j.runLock.RLock()
	defer j.runLock.RUnlock()
	if j.oneAtATime {
		return v, false
	}
	return j.runTestOnce(ctx, test), true
}

// runTestOnce runs a test. The caller holds j.runLock.
func (j *judgeRun) runTestOnce(ctx context.Context, test placedTest) verdict {
	v := decideVerdict(test, j.runner.Execute(ctx, test.Test, j.seed))
	v.runner = j.runner
	return v
}

// disableInterference looks for an instrument of the judge that has caused v, and turns it off for all
// later runs. It returns why v does not count, or "" if it does. The caller holds j.runLock exclusively.
func (j *judgeRun) disableInterference(ctx context.Context, v verdict, othersRan bool) (why string) {
	if !v.failedToStart() {
		return ""
	}
	instrument := v.runner.Blame(ctx, v.Test, v.Outcome, othersRan)
	if instrument == "" || ctx.Err() != nil { // a trial that was called off shows nothing
		return ""
	}
	j.runner = j.runner.Without(instrument)
	j.oneAtATime = j.oneAtATime || instrument == cause.ConcurrentStarts
	return retryReasonFor[instrument]
}

func (v verdict) restsOnClock() bool {
	return slices.ContainsFunc(v.History.Events, func(e history.Event) bool { return e.Code == cause.RestsOnClock })
}

func (v verdict) failedToStart() bool {
	return v.result != grade.Pass && slices.ContainsFunc(v.History.Events, stages.IsFailedStart)
}
