package main

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/rig/cmdline"
)

// askFunc runs a test against one store, or allTests.
type askFunc func(test string) (answer, error)

// buildFunc makes a store of a source. The caller calls done after its last test.
type buildFunc func(context.Context, mutant.Source) (ask askFunc, done func(), err error)

// evaluator decides whether the judge finds a mutant.
type evaluator struct {
	build    buildFunc
	original mutant.Source
	controls sync.Map // for each test, a function that returns the original's own answer
}

// ask puts tests to a mutant until one finds it. If none does, it is green only if all are.
func (t *evaluator) ask(ctx context.Context, source mutant.Source, tests []string) (outcome, error) {
	ask, done, err := t.build(ctx, source)
	if err != nil {
		return outcome{}, err
	}
	defer done()
	worst := outcome{Verdict: green}
	for _, test := range tests {
		a, err := ask(test)
		if err != nil {
			return outcome{}, err
		}
		o, err := t.classify(ctx, ask, a)
		if err != nil || o.Verdict == found {
			return o, err
		}
		if o.Verdict == undecided {
			worst = o
		}
	}
	return worst, nil
}

// classify turns an answer into an outcome. A red line counts only if the mutant is its cause.
func (t *evaluator) classify(ctx context.Context, ask askFunc, a answer) (outcome, error) {
	switch a.status {
	case cmdline.ExitOK:
		return outcome{Verdict: green}, nil
	case cmdline.ExitInconclusive:
		return outcome{Verdict: undecided, Output: a.output}, nil
	}

	if a.mayBeCausedByLoad() {
		second, err := ask(a.test)
		if err != nil || second.status != cmdline.ExitViolation {
			return outcome{Verdict: undecided, Output: a.output + "That could be the load, and a second run was not red.\n"}, err
		}
	}
	control, err := t.control(ctx, a.test)
	switch {
	case err != nil:
		return outcome{}, err
	case control.status != cmdline.ExitOK:
		return outcome{}, fmt.Errorf("the original itself does not pass %s, so a red line there proves nothing. If the machine is too busy, lower -j\n%s", a.test, control.output)
	}
	return outcome{Verdict: found, Test: a.test, Findings: a.findings, Output: a.output}, nil
}

// mayBeCausedByLoad reports whether a busy machine could explain a red line. The judge excuses the hold-ups
// that it notices, but may miss one.
func (a answer) mayBeCausedByLoad() bool {
	return !slices.ContainsFunc(a.findings, func(f finding) bool { return !f.Late })
}

// control returns the answer of the original, which has no mutation. Each test runs on it once, when that
// test first finds a mutant, and so under the same load.
func (t *evaluator) control(ctx context.Context, test string) (answer, error) {
	first, _ := t.controls.LoadOrStore(test, sync.OnceValues(func() (answer, error) {
		ask, done, err := t.build(ctx, t.original)
		if err != nil {
			return answer{}, err
		}
		defer done()
		return ask(test)
	}))
	return first.(func() (answer, error))()
}
