package steptest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/matrix/guarantee"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// finding is a violation that was not planned, and the run that showed it.
type finding struct {
	guarantee.Breach
	run      batch.Run
	isSequel bool // the run went on past a broken invariant
	isHang   bool
	keys     int // how many keys its evidence is about
}

func findingsOf(runs []batch.Run, areSequels bool) (all []finding) {
	for _, r := range runs {
		for _, f := range r.Findings {
			if f.Verdict == check.Violation && f.Checker != r.Job.Cell.Checker {
				breach := guarantee.Of(f)
				breach.Incident = evidence(r, f, breach.Incident)
				keys := groupBy(citedBy(r, f), func(op history.Op) string { return op.Key })
				all = append(all, finding{breach, r, areSequels, matrix.IsHang(f), len(keys)})
			}
		}
	}
	return all
}

// findings returns the findings of the runs, the most telling first. A hang explains all others, and a broken
// invariant names a cause, where a wrong answer names only an effect. Then comes what is nearest to the change.
// Within one kind, a run that can be repeated exactly is best. A scenario that must pass comes before one that has
// a planned failure too, whose question is about something else. And evidence about one key is easiest to follow.
func (t *tester) findings() []finding {
	all, leads := findingsOf(t.runs, false), t.leads()
	slices.SortStableFunc(all, func(a, b finding) int {
		return cmp.Or(
			trueFirst(a.isHang, b.isHang),
			trueFirst(t.isCertain(a), t.isCertain(b)),
			trueFirst(!a.mayBeTheMachine(), !b.mayBeTheMachine()),
			trueFirst(a.Kind == guarantee.Invariant, b.Kind == guarantee.Invariant),
			cmp.Compare(leads[b.run.Scenario].nearness, leads[a.run.Scenario].nearness),
			cmp.Compare(a.Kind, b.Kind),
			trueFirst(a.run.Job.Cell.Repeats(), b.run.Job.Cell.Repeats()),
			cmp.Compare(a.run.FixedBy, b.run.FixedBy),
			cmp.Compare(a.keys, b.keys),
		)
	})
	return all
}

// isCertain reports whether f shows by itself that the store is wrong, and not only different.
func (t *tester) isCertain(f finding) bool { return !t.isOurLimit(f) && !f.mayBeTheMachine() }

// mayBeTheMachine reports whether a busy machine can cause f: time was real, and nobody saw a wrong answer or a crash.
func (f finding) mayBeTheMachine() bool {
	return !f.run.Job.Cell.Repeats() && (f.Kind == guarantee.Delay || f.Kind == guarantee.Misbehaviour)
}

// confirm repeats the run of the most telling finding, alone, if the machine may have caused it or if its
// seed must repeat it. A hang would only keep the reader waiting again.
func (t *tester) confirm(ctx context.Context, repeat func(context.Context, batch.Job) (batch.Run, error)) error {
	findings := t.findings()
	if len(findings) == 0 {
		return nil
	}
	if f := findings[0]; !f.mayBeTheMachine() && (!f.run.Job.Cell.Repeats() || f.isHang) {
		return nil
	}
	r, err := repeat(ctx, findings[0].run.Job)
	t.repeats = append(t.repeats, r)
	return err
}

// hasRecurred reports whether f has shown again when its scenario ran alone.
func (t *tester) hasRecurred(f finding) bool {
	return slices.ContainsFunc(findingsOf(t.repeats, false), func(again finding) bool { return again.Name == f.Name })
}

// isUnrepeatable reports whether the seed of f should have repeated it, and has not.
func (t *tester) isUnrepeatable(f finding) bool {
	return f.run.Job.Cell.Repeats() && len(t.repeats) > 0 && !t.hasRecurred(f)
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

func isHarm(f finding) bool { return f.Kind <= guarantee.WrongAnswer }

// searchTime bounds seekHarm: a cluster whose invariants are broken may never come to rest.
const searchTime = time.Minute

// seekHarm repeats the simulated run of the most telling finding, if an invariant has ended it, to see
// what clients suffer. execute must let a run keep going.
func (t *tester) seekHarm(ctx context.Context, execute func(context.Context, string, matrix.Cell, uint64) rig.Outcome) {
	findings := t.findings()
	if len(findings) == 0 || findings[0].Kind != guarantee.Invariant || findings[0].run.Job.Cell.World != matrix.Sim {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	j := findings[0].run.Job
	t.sequels = append(t.sequels, batch.Judged(j, execute(ctx, j.Scenario, j.Cell, j.Seed)))
}

// harmAfter returns the worst that a client saw in the run of f, or in its sequel. The harness's operator
// may falter after a breach, so only wrong answers count.
func (t *tester) harmAfter(f finding) (finding, bool) {
	harms := slicesx.Filter(slices.Concat(findingsOf([]batch.Run{f.run}, false), findingsOf(t.sequels, true)), isHarm)
	if len(harms) == 0 {
		return finding{}, false
	}
	return slices.MinFunc(harms, func(a, b finding) int { return cmp.Compare(a.Kind, b.Kind) }), true
}

// writeFindings names each finding once, with the number of scenarios that showed it.
func (t *tester) writeFindings() {
	surprises := slicesx.Filter(t.runs, isSurprise)
	if len(surprises) == 0 {
		return
	}
	var lines []string
	for _, same := range groupBy(t.findings(), func(f finding) string { return f.Name }) {
		runs := slicesx.Map(same, func(f finding) batch.Run { return f.run })
		lines = append(lines, same[0].label()+" in "+countScenarios(runs))
	}
	for _, runs := range groupBy(surprises, batch.Run.Look) {
		switch runs[0].Look() {
		case result.Unexpected:
		case result.Inconclusive:
			lines = append(lines, "inconclusive result in "+countScenarios(runs))
		default:
			lines = append(lines, "an expected failure did not happen in "+countScenarios(runs))
		}
	}
	t.marked(result.Worst(batch.Cells(surprises)).Look(), "%s did not pass. The histories are in %s.", countScenarios(surprises), cmdline.Output("runs"))
	t.list(lines, 6)
}

// label names the check or the invariant that failed.
func (f finding) label() string {
	if f.Kind == guarantee.Invariant {
		return fmt.Sprintf("invariant %q violated", f.Name)
	}
	return fmt.Sprintf("check %q failed", f.Name)
}

// countScenarios returns the number of scenarios in runs, with the noun.
func countScenarios(runs []batch.Run) string {
	return describe.Plural(len(groupBy(runs, scenarioOf)), "scenario")
}
