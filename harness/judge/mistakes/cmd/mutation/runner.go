package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/slicesx"
)

// runner has each mutant evaluated and prints the results.
type runner struct {
	options
	subject   mutant.Subject
	evaluator *evaluator
	judge     string // the checksum of the judge's program
	saved     *results
	listed    map[string]string
	out       io.Writer
}

// run asks what is not known yet, and returns the exit status for all the mutants.
func (s *runner) run(ctx context.Context, mutants []mutant.Mutant) (status int, err error) {
	unknown := slices.DeleteFunc(slices.Clone(mutants), s.isKnown)
	if err := s.round(ctx, "Single tests", unknown, s.parallel, s.askLikely); err != nil {
		return 0, err
	}
	// A full run has several tests at once, so it gets the machine to itself.
	if err := s.round(ctx, "All tests", s.withVerdict(mutants, pending, undecided), 1, s.askAll); err != nil {
		return 0, err
	}
	return s.summarize(mutants), nil
}

// isKnown reports whether an earlier result for m still holds.
func (s *runner) isKnown(m mutant.Mutant) bool {
	r := s.saved.get(m.Name)
	return !s.again && r.Source == m.Source.Sum() && r.Judge == s.judge
}

func (s *runner) isListed(m mutant.Mutant) bool { return s.listed[m.Name] != "" }

// withVerdict returns those mutants that have one of the verdicts.
func (s *runner) withVerdict(mutants []mutant.Mutant, verdicts ...verdict) []mutant.Mutant {
	return slicesx.Filter(mutants, func(m mutant.Mutant) bool { return slices.Contains(verdicts, s.saved.get(m.Name).Verdict) })
}

// askLikely runs the tests that suit m.
func (s *runner) askLikely(ctx context.Context, m mutant.Mutant) (outcome, error) {
	if s.isListed(m) { // it is expected to pass them, and the full run asks them too
		return outcome{Verdict: pending}, nil
	}
	o, err := s.evaluator.ask(ctx, m.Source, singleTests(s.subject, m, s.saved.finders()))
	if o.Verdict != found {
		o.Verdict = pending
	}
	return o, err
}

func (s *runner) askAll(ctx context.Context, m mutant.Mutant) (outcome, error) {
	return s.evaluator.ask(ctx, m.Source, fullRun(s.subject))
}

// round asks about each mutant, and keeps and prints each result as it comes.
func (s *runner) round(ctx context.Context, title string, mutants []mutant.Mutant, atOnce int, ask func(context.Context, mutant.Mutant) (outcome, error)) error {
	if len(mutants) == 0 {
		return nil
	}
	fmt.Fprintln(s.out, title)

	var done atomic.Int64
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(atOnce)
	for _, m := range mutants {
		group.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			o, err := ask(ctx, m)
			if err != nil {
				return fmt.Errorf("%s: %w", m.Name, err)
			}
			if ctx.Err() != nil { // the judge may have been cut short
				return ctx.Err()
			}
			r := result{Name: m.Name, outcome: o, Source: m.Source.Sum(), Judge: s.judge}
			fmt.Fprintf(s.out, "%4d/%d  %-9s  %s\n", done.Add(1), len(mutants), r.Verdict, r)
			return s.saved.add(r)
		})
	}
	return group.Wait()
}

// String returns the mutant's name and, if it was found, the test and the checkers.
func (r result) String() string {
	if r.Verdict != found {
		return r.Name
	}
	checkers := slicesx.Map(r.Findings, func(f finding) string { return f.Checker })
	slices.Sort(checkers)
	return fmt.Sprintf("%s  [%s: %s]", r.Name, r.Test, strings.Join(slices.Compact(checkers), ", "))
}

// summarize prints the mutants that need somebody's attention, and returns the exit status.
func (s *runner) summarize(mutants []mutant.Mutant) int {
	listed, unlisted := slicesx.Filter(mutants, s.isListed), slices.DeleteFunc(slices.Clone(mutants), s.isListed)
	missed, open := s.withVerdict(unlisted, green), s.withVerdict(unlisted, pending, undecided)
	s.section("Listed as harmless, but found. Either the reason is wrong, or the judge is unfair:", s.withVerdict(listed, found))
	s.section("Undecided, which is not found:", open)
	s.section("Green. Sharpen the judge, or say in "+s.subject.ListFile()+" why they are harmless:", missed)
	fmt.Fprintf(s.out, "\nMutants: %d. Found: %d. Listed: %d. Undecided: %d. Green: %d.\n",
		len(mutants), len(s.withVerdict(unlisted, found)), len(listed), len(open), len(missed))
	switch {
	case len(missed) > 0:
		return cmdline.ExitViolation
	case len(open) > 0:
		return cmdline.ExitInconclusive
	}
	return cmdline.ExitOK
}

// section prints some mutants below a heading, with the judge's words unless it had none against them.
func (s *runner) section(heading string, mutants []mutant.Mutant) {
	if len(mutants) > 0 {
		fmt.Fprintf(s.out, "\n%s\n", heading)
	}
	for _, m := range mutants {
		r := s.saved.get(m.Name)
		fmt.Fprintf(s.out, "  %s\n", r)
		for line := range strings.Lines(r.Output) {
			fmt.Fprintln(s.out, strings.TrimRight("    "+line, " \n"))
		}
	}
}
