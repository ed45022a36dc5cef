package judge

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/program"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/plain"
)

// This file decides when a test is run again: if its run is undecided, or if one of the judge's own instruments has
// kept the store from starting. Those are starting several copies of the store at once, and filtering its system
// calls. Any other ✗ stays.

// retryReasonFor says, for each obstacle, why a run does not count.
var retryReasonFor = map[string]string{
	rig.Undecided: "could not be judged; trying once more.",
	cause.ConcurrentStarts: "runs again. Your store did not start while other copies were starting, but it starts on its own. Does its command compile it? " +
		"From here on, starts and tests run one at a time, which takes longer.",
	cause.SyscallFilter: "runs again. Your store starts only if the judge does not watch its system calls. Does its launcher gain privileges, as a snap does? " +
		"From here on, the judge does not cut the power, so a missing sync may go unnoticed.",
}

// judgeTest returns the verdict on a test. Every run but the first has the machine to itself.
// Once ctx has ended, its verdict means nothing.
func (j *judgeRun) judgeTest(ctx context.Context, test placedTest) verdict {
	first, concurrent := j.runConcurrently(ctx, test)
	if ctx.Err() != nil || concurrent && first.result != grade.Inconclusive && !first.onlyFailedToStart() {
		return first
	}

	j.runLock.Lock()
	defer j.runLock.Unlock()
	if !concurrent {
		first = j.runTestOnce(ctx, test)
	}
	first.obstacle = j.obstacleOf(ctx, first, concurrent && !test.exclusive)
	again := func() verdict {
		if j.showedCount.Load() { // that count is about to go backwards
			j.showWaiting(program.Notice{Text: "running " + test.Name + " again, from its start", Kind: program.Progress})
		}
		v := j.runTestOnce(ctx, test)
		v.obstacle = j.obstacleOf(ctx, v, false)
		return v
	}
	v, setAside := rig.JoinAttempts(first, again, func(v verdict) string { return v.obstacle })
	v.setAside = setAside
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

// awaitRetries waits until no test wants the machine to itself. Otherwise the schedule would take that machine for
// idle, and all the tests that it had admitted would begin at once.
func (j *judgeRun) awaitRetries() {
	j.runLock.RLock()
	defer j.runLock.RUnlock()
}

// runTestOnce runs a test. The caller holds j.runLock.
func (j *judgeRun) runTestOnce(ctx context.Context, test placedTest) verdict {
	test.Checkers = inReadersWords(test.Checkers)
	v := decideVerdict(test, j.runner.Execute(ctx, test.Test, j.seed))
	v.runner = j.runner
	return v
}

// obstacleOf returns what has kept v from deciding its test, or "". If that is an instrument, it turns the instrument
// off for all later runs. The caller holds j.runLock exclusively.
func (j *judgeRun) obstacleOf(ctx context.Context, v verdict, othersRan bool) string {
	var instrument string
	if ctx.Err() == nil && v.onlyFailedToStart() {
		instrument = v.runner.Blame(ctx, v.Test, v.Outcome, othersRan)
	}
	switch {
	case ctx.Err() != nil: // a trial that was called off shows nothing
		return ""
	case instrument != "":
		j.runner = j.runner.Without(instrument)
		j.oneAtATime = j.oneAtATime || instrument == cause.ConcurrentStarts
		return instrument
	case v.result == grade.Inconclusive && !v.proposesMap():
		return rig.Undecided
	}
	return ""
}

// onlyFailedToStart reports whether the store has not come up, and has given no wrong answer before that.
func (v verdict) onlyFailedToStart() bool {
	return v.failedToStart() && len(wrongAnswers(v.Outcome)) == 0
}

func (v verdict) failedToStart() bool {
	return v.result != grade.Pass && slices.ContainsFunc(v.History.Events, stages.IsFailedStart)
}

// whyAgain says why an earlier run of v's test was set aside. The text continues the test's name. What that run had
// found is left out if the test has passed since: it would only alarm a reader whose store is right.
func (v verdict) whyAgain(earlier verdict) string {
	why := retryReasonFor[earlier.obstacle]
	switch {
	case earlier.obstacle != rig.Undecided:
		return why
	case v.result == grade.Pass && earlier.finding.Cause == cause.Busy:
		return "ran again, because this machine was busy."
	case v.result == grade.Pass:
		return "ran again, because its first attempt could not be judged."
	}
	found := plain.OneLine(earlier.finding.Reason)
	if earlier.finding.Checker == raftrules.Name {
		found = "some rules could not be tested"
	}
	return fmt.Sprintf("%s Discarded run: %s.", why, strings.TrimSuffix(found, "."))
}

// printSetAside mentions the runs of v's test that do not count. It keeps their histories next to file.
func (j *judgeRun) printSetAside(v verdict, file string) error {
	for i, earlier := range v.setAside {
		kept := fmt.Sprintf("%s-attempt-%d.jsonl", strings.TrimSuffix(file, ".jsonl"), i+1)
		if err := cmdline.WriteHistory(kept, earlier.History); err != nil {
			return err
		}
		lines := wrap(v.Name + " " + v.whyAgain(earlier))
		if v.result != grade.Pass || earlier.obstacle != rig.Undecided {
			lines = append(lines, "History: "+kept)
		}
		j.progressBar.Above(j.out, "   … "+strings.Join(lines, "\n     "))
	}
	if text := v.conversationsSetAside(); text != "" {
		j.progressBar.Above(j.out, "   … "+strings.Join(wrap(v.Name+": "+text), "\n     "))
	}
	return nil
}

// conversationsSetAside returns a sentence about the conversations of v that do not count, or "".
func (v verdict) conversationsSetAside() string {
	open := eventsOf(v.History, cause.SetAside)
	if open == nil {
		return ""
	}
	text := "The judge discarded " + describe.Plural(len(open), "conversation")
	if v.result == grade.Pass {
		return text + ": this machine was busy."
	}
	return fmt.Sprintf("%s. In the first, %s.", text, open[0].Text)
}
