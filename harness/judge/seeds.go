package judge

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"

	"zeyrho/harness/rig/cmdline"
)

// This file runs the same tests with one seed after another.

// checkSeeds refuses a -seeds that cannot be run.
func (t *options) checkSeeds() error {
	switch {
	case t.seedCount == 0:
		return errors.New("-seeds 0: must be at least 1")
	case t.seedCount-1 > math.MaxUint64-t.seed:
		return fmt.Errorf("%d seeds starting at %d would overflow: start with a smaller seed", t.seedCount, t.seed)
	case t.seedCount > 1 && t.printJSON:
		return errors.New("-json prints the sheet of one seed: leave out -seeds, or use grade -seeds")
	}
	return nil
}

// runSeeds calls run for each seed, up to the first that breaks a guarantee. It returns the worst exit status.
func (t *options) runSeeds(ctx context.Context, run func(*options, context.Context) (int, error)) (int, error) {
	if t.seedCount == 1 {
		return run(t, ctx)
	}
	var open []string
	for i := range t.seedCount {
		one := *t
		one.seed += i
		fmt.Fprintf(t.out, "Seed %d (%d of %d)\n", one.seed, i+1, t.seedCount)
		status, err := run(&one, ctx)
		switch {
		case err != nil:
			return status, err
		case status == cmdline.ExitViolation:
			fmt.Fprintf(t.out, "Seed %d failed. To reproduce it: %s\n", one.seed, one.seedCommand())
			return status, nil
		case status == cmdline.ExitInconclusive:
			open = append(open, one.seedCommand())
		case status != cmdline.ExitOK:
			return status, nil
		}
		fmt.Fprintln(t.out)
	}

	fmt.Fprintf(t.out, "No test failed with seeds %d to %d.\n", t.seed, t.seed+t.seedCount-1)
	if open != nil {
		fmt.Fprintf(t.out, "But %d of them had an inconclusive test, which is not a pass. To try again:\n  %s\n", len(open), strings.Join(open, "\n  "))
		return cmdline.ExitInconclusive, nil
	}
	return cmdline.ExitOK, nil
}

// seedCommand returns the command that runs the same tests with t.seed alone.
func (t *options) seedCommand() string {
	if t.tasks != (taskRange{}) {
		return t.commandFor(fmt.Sprintf("%d-%d", t.tasks.first, t.tasks.last))
	}
	return t.commandFor(t.onlyScenario)
}

// seedVariable returns the word that gives judge-N this run's seed, with a space before it, or "" if none is needed.
func (t *options) seedVariable() string {
	if !t.seedChosen {
		return ""
	}
	return fmt.Sprint(" SEED=", t.seed)
}
