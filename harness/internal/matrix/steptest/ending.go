package steptest

import (
	"fmt"
	"strings"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/matrix/batch"
	"zeyrho/harness/internal/matrix/gotest"
	"zeyrho/harness/internal/matrix/guarantee"
	"zeyrho/harness/internal/matrix/result"
)

// writeEnding prints the verdict. In a red run, that is the story of one failure.
func (t *tester) writeEnding() {
	t.writeFindings()
	fmt.Fprintln(t.out)
	findings := t.findings()
	switch {
	case len(findings) > 0:
		t.tellFinding(findings[0])
	case len(t.failures) > 0:
		t.tellGoTest(t.failures[0])
	default:
		t.tellWorst(result.Worst(batch.Cells(t.runs)))
	}
	if t.unfinished {
		fmt.Fprintln(t.out, "\nThat has ended the run. The other scenarios and tests wait until it is fixed.")
	}
}

// tellWorst ends a run in which no guarantee broke.
func (t *tester) tellWorst(worst result.Cell) {
	switch {
	case worst.Look() == result.LostTeeth:
		t.marked(worst.Look(), "%s must break step %s, but the checkers found nothing wrong.", worst.Scenario, feature.Step(worst.Column))
		t.part("expected", worst.Why, 5)
		t.part("so", "Either you have fixed that early, or the scenario has gone blind.", 3)
		t.verbatim("again", t.replay(worst))
	case !worst.OK:
		t.marked(worst.Look(), "Step %s could not be judged. If the machine was busy, try again.", t.step)
		t.part("scenario", worst.Scenario, 3)
		t.part("reason", worst.Reason, 8)
		t.verbatim("again", t.replay(worst))
	default:
		fmt.Fprintf(t.out, "Step %s came out as planned.\n", t.step)
	}
}

func (t *tester) tellFinding(f finding) {
	t.marked(result.Unexpected, "Step %s is broken.", t.step)
	t.part("guarantee", f.Rule, 3)
	t.part("without it", f.Harm, 3)
	t.part("scenario", f.run.Scenario+". "+f.run.Job.Cell.Asks, 4)
	switch {
	case isHarm(f):
		t.part("client saw", f.Incident, 7)
	case f.Kind == guarantee.Invariant:
		t.part("invariant", f.Name+": "+f.Incident, 7)
		t.part("client saw", "No wrong answer yet: an invariant breaks before the harm is done.", 3)
	default:
		t.part("happened", f.Incident, 7)
	}

	explains := f
	if inner, ok := t.innerFinding(f); ok {
		t.part("inside", inner.Incident, 3)
		if inner.Kind == guarantee.Invariant {
			explains = inner
		}
	}
	t.verbatim("read", explains.Section(f.run.Scenario, f.run.Column))

	again := t.replay(f.run.Cell)
	if f.isSequel {
		again += " -keep-going"
	}
	t.verbatim("again", again)
	if !f.run.Job.Cell.Repeats() {
		t.field(strings.Repeat(" ", len(label(""))), "Its timing can vary, so it may take several tries to fail.", 3)
	}
}

// innerFinding returns a crash or a broken invariant in the cell of f, other than f.
func (t *tester) innerFinding(f finding) (finding, bool) {
	for _, other := range t.findings() {
		isInner := other.Kind == guarantee.Crash || other.Kind == guarantee.Invariant
		if isInner && other.Kind != f.Kind && other.run.Replay() == f.run.Replay() {
			return other, true
		}
	}
	return finding{}, false
}

func (t *tester) tellGoTest(f gotest.Failure) {
	if t.unfinished {
		t.marked(result.Unexpected, "Step %s is broken: a Go test hangs.", t.step)
	} else {
		t.marked(result.Unexpected, "Step %s is broken. No scenario shows it, but a Go test does.", t.step)
	}
	t.part("it checks", f.Sentence(), 3)
	t.part("it says", f.Message, 12)
	if g, ok := t.atStake(f); ok {
		t.part("at stake", g.Harm, 3)
		t.verbatim("read", g.Section("", t.step))
	} else {
		t.verbatim("read", "docs/inside/"+feature.Dir(t.step)+".md")
	}
	if t.flags.Full {
		t.verbatim("again", "FULL=1 "+f.Command())
	} else {
		t.verbatim("again", f.Command())
	}
}

// atStake returns the guarantee that a Go test helps to keep, if that is known.
func (t *tester) atStake(f gotest.Failure) (guarantee.Guarantee, bool) {
	switch {
	case t.unfinished:
		return guarantee.Guarantee{}, false
	case f.IsRace():
		return guarantee.OfRace(), true
	}
	return guarantee.OfPackage(f.Dir)
}

// replay returns the command that repeats a cell.
func (t *tester) replay(c result.Cell) string {
	if t.flags.Full {
		return c.Replay() + " -full"
	}
	return c.Replay()
}

// part prints a part of a story.
func (t *tester) part(name, text string, maxLines int) { t.field(label(name), text, maxLines) }

// verbatim prints a part that stays on one line, so that it can be pasted.
func (t *tester) verbatim(name, text string) { fmt.Fprintln(t.out, label(name)+text) }

func label(name string) string { return fmt.Sprintf("  %-12s", name+":") }
