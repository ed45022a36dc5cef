package judge

import (
	"context"

	"zeyrho/harness/internal/yours/cause"
	"zeyrho/harness/internal/yours/grade"
)

// This file decides when a question is asked again: if its run could not be judged, or if the judge's
// own instruments have made it fail. Any other ✗ stays, since a rare bug may never show a second time.

// spared says, for each instrument, why a run that it has spoilt does not count.
var spared = map[string]string{
	cause.ConcurrentStarts: "is asked again. Your store did not start beside other starts, but it does alone. Does its command compile it? " +
		"From here on, starts and questions run one at a time, which takes longer.",
	cause.SyscallFilter: "is asked again. Your store starts only if the judge does not watch its system calls. Does its launcher gain privileges, as a snap does? " +
		"From here on, the judge does not cut the power, so a missing sync may go unnoticed.",
}

// judge returns the verdict on a question. Every run but the first has the machine to itself.
func (c *climb) judge(ctx context.Context, q question) verdict {
	v, shared := c.askBesideOthers(ctx, q)
	if shared && v.result != grade.Inconclusive && !v.failedToStart() {
		return v
	}

	c.machine.Lock()
	defer c.machine.Unlock()
	if !shared {
		v = c.askOnce(ctx, q)
	}
	crowded, retried := shared && !q.alone, false
	for ctx.Err() == nil {
		var why string
		if v.result == grade.Inconclusive && !retried {
			why, retried = "could not be judged; trying once more", true
		} else if why = c.spare(ctx, v, crowded); why == "" {
			break
		}
		earlier := append(v.earlier, why)
		v, crowded = c.askOnce(ctx, q), false
		v.earlier = earlier
	}
	return v
}

// askBesideOthers asks q, and reports whether it has. It does not if the store needs the machine to itself.
func (c *climb) askBesideOthers(ctx context.Context, q question) (v verdict, asked bool) {
	c.machine.RLock()
	defer c.machine.RUnlock()
	if c.inTurn {
		return v, false
	}
	return c.askOnce(ctx, q), true
}

// askOnce runs q. The caller holds c.machine.
func (c *climb) askOnce(ctx context.Context, q question) verdict {
	v := decide(q, c.runner.Execute(ctx, q.Scenario, q.Cells[0], c.seed))
	v.runner = c.runner
	return v
}

// spare looks for an instrument that has caused v, and does without it from now on. It returns why v
// does not count, or "" if it does. The caller holds c.machine alone.
func (c *climb) spare(ctx context.Context, v verdict, crowded bool) (why string) {
	if !v.failedToStart() {
		return ""
	}
	instrument := v.runner.Blame(ctx, v.Cells[0], v.Outcome, crowded)
	if instrument == "" {
		return ""
	}
	c.runner = c.runner.Without(instrument)
	c.inTurn = c.inTurn || instrument == cause.ConcurrentStarts
	return spared[instrument]
}

func (v verdict) failedToStart() bool {
	return v.finding.Cause == cause.NotStarted || v.finding.Cause == cause.NotRestarted
}
