package steptest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/matrix"
	"zeyrho/harness/internal/matrix/batch"
	"zeyrho/harness/internal/matrix/guarantee"
	"zeyrho/harness/internal/matrix/result"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/text/describe"
)

// finding is a violation that was not planned, and the run that showed it.
type finding struct {
	guarantee.Breach
	run      batch.Run
	isSequel bool // the run went on past a broken invariant
	isHang   bool
}

func findingsOf(runs []batch.Run, areSequels bool) (all []finding) {
	for _, r := range runs {
		for _, f := range r.Findings {
			if f.Verdict == check.Violation && f.Checker != r.Job.Cell.Checker {
				breach := guarantee.Of(f)
				breach.Incident = evidence(r, f, breach.Incident)
				all = append(all, finding{breach, r, areSequels, matrix.IsHang(f)})
			}
		}
	}
	return all
}

// findings returns all findings, the most telling first. A hang explains all others. Within one kind, a run
// that can be repeated exactly is best. And a scenario that must pass comes before one that has a planned failure too,
// whose question is about something else.
func (t *tester) findings() []finding {
	// The harness's operator may falter after a breach, so a sequel proves only wrong answers.
	harms := where(findingsOf(t.sequels, true), isHarm)
	all := append(findingsOf(t.runs, false), harms...)
	slices.SortStableFunc(all, func(a, b finding) int {
		return cmp.Or(
			trueFirst(a.isHang, b.isHang),
			cmp.Compare(a.Kind, b.Kind),
			trueFirst(a.run.Job.Cell.Repeats(), b.run.Job.Cell.Repeats()),
			cmp.Compare(a.run.FixedBy, b.run.FixedBy),
		)
	})
	return all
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

// seekHarm repeats the simulated runs that an invariant has ended, to see what clients suffer. It stops
// early if one has lost data. execute must let a run keep going.
func (t *tester) seekHarm(ctx context.Context, execute func(context.Context, string, matrix.Cell, uint64) rig.Outcome) {
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	for _, f := range t.findings() {
		if ctx.Err() != nil || t.findings()[0].Kind == guarantee.LostData {
			return
		}
		if j := f.run.Job; f.Kind == guarantee.Invariant && j.Cell.World == matrix.Sim {
			t.sequels = append(t.sequels, batch.Judged(j, execute(ctx, j.Scenario, j.Cell, j.Seed)))
		}
	}
}

// writeFindings names each finding once, with the number of scenarios that showed it.
func (t *tester) writeFindings() {
	surprises := where(t.runs, isSurprise)
	if len(surprises) == 0 {
		return
	}
	var lines []string
	for _, same := range groupBy(t.findings(), func(f finding) string { return f.Name }) {
		var runs []batch.Run
		for _, f := range same {
			runs = append(runs, f.run)
		}
		lines = append(lines, fmt.Sprintf("“%s” broke in %s", same[0].Name, scenariosOf(runs)))
	}
	for _, runs := range groupBy(surprises, batch.Run.Look) {
		if runs[0].Look() != result.Unexpected {
			lines = append(lines, runs[0].Mark()+": "+scenariosOf(runs))
		}
	}
	count := describe.Plural(len(groupBy(surprises, scenarioOf)), "scenario")
	t.marked(result.Worst(batch.Cells(surprises)).Look(), "%s did not pass. The histories: %s", count, cmdline.Output("runs"))
	t.list(lines, 6)
}

// scenariosOf names the first scenario of runs, and counts the others.
func scenariosOf(runs []batch.Run) string {
	if more := len(groupBy(runs, scenarioOf)) - 1; more > 0 {
		return fmt.Sprintf("%s and %d more", runs[0].Scenario, more)
	}
	return runs[0].Scenario
}
