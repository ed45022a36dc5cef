package steptest

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/lab/player/gotest"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/matrix/guarantee"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/slicesx"
)

// writeEnding prints the verdict. In a red run, that is the reader's change and the narrative of one failure.
func (t *tester) writeEnding() {
	t.writeFindings()
	findings := t.findings()
	if len(findings) > 0 && t.isUnrepeatable(findings[0]) {
		t.tellUnrepeatable(findings[0])
	} else {
		t.tellVerdict(findings)
	}
	if t.hasStopped() {
		t.writeLeftOut()
	}
}

func (t *tester) tellVerdict(findings []finding) {
	fmt.Fprintln(t.out)
	isProven := len(findings) > 0 && t.isProven(findings[0])
	isBroken := isProven && !t.isOurLimit(findings[0])
	hasRace := slices.ContainsFunc(t.failures, gotest.Failure.IsRace)
	if t.failedStory != nil && !isBroken && !hasRace && !t.hasStopped() {
		fmt.Fprintf(t.out, "%s\n", t.failedStory)
		t.writeNoHarm()
		return
	}

	if t.status() != cmdline.ExitOK || len(t.change.Packages()) > 0 {
		fmt.Fprint(t.out, t.change)
	}
	switch {
	case t.goTestHangs():
		t.tellGoTest(t.nearestFailure())
	case isBroken, isProven && !hasRace:
		t.tellFinding(findings[0])
	case len(t.failures) > 0:
		t.tellGoTest(t.nearestFailure())
	case len(findings) > 0:
		t.tellDoubt(findings[0])
	default:
		t.tellWorst(result.Worst(batch.Cells(t.runs)))
	}
}

const (
	noHarm   = "No scenario has shown a wrong answer or a violated safety rule."
	oldValue = "You have changed only a number, and our tests assume the old value.\n" +
		"Before you adapt them, check that the new value is safe: this run cannot tell."
)

// writeNoHarm ends a failure that has hurt nobody.
func (t *tester) writeNoHarm() {
	fmt.Fprintln(t.out, noHarm)
	t.writeIfTuned(oldValue)
}

// writeIfTuned prints a remark on the old value, if the reader has changed only a number.
func (t *tester) writeIfTuned(remark string) {
	if t.change.IsTuning() {
		fmt.Fprintln(t.out, remark)
	}
}

// isOurLimit reports whether f may show no more than that the store has other limits than ours.
func (t *tester) isOurLimit(f finding) bool {
	isAboutALimit := f.IsLimit || slices.ContainsFunc(f.CopiedLimits(f.run.Scenario), t.change.WithCommits().Has)
	return f.Kind == guarantee.Delay || isAboutALimit && t.change.IsTuning()
}

// isProven reports whether f is the store's doing.
func (t *tester) isProven(f finding) bool {
	return !f.mayBeTheMachine() || t.hasRecurred(f) && !t.change.IsEmpty()
}

// writeLeftOut says what has not run, and how to run it.
func (t *tester) writeLeftOut() {
	var what, commands []string
	if all := len(slices.Concat(t.jobs())); len(t.runs) < all {
		what = append(what, fmt.Sprintf("%d of %d cells", all-len(t.runs), all))
		commands = append(commands, "go run ./harness matrix -steps "+strings.TrimPrefix(t.step, "0"))
	}
	if t.withTests && len(t.goTests) == 0 {
		what = append(what, "the Go tests")
		commands = append(commands, "go test ./steps/"+feature.Dir(t.step)+"/...")
	}
	if len(what) > 0 {
		fmt.Fprintf(t.out, "\nNot run: %s. To run them:\n  %s\n", strings.Join(what, ", and "), strings.Join(commands, "; "))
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
		t.writeIfTuned("\n" + noHarm + "\n" + oldValue)
	case !worst.OK:
		t.marked(worst.Look(), "Step %s could not be judged. If the machine was busy, try again.", t.step)
		t.part("scenario", worst.Scenario, 3)
		t.part("reason", worst.Reason, 8)
		t.verbatim("again", t.replay(worst))
		t.writeIfTuned("\nIf that happens on a quiet machine too, our tests assume your number's old value.")
	default:
		fmt.Fprintf(t.out, "Step %s came out as planned.\n", t.step)
	}
}

func (t *tester) tellFinding(f finding) {
	switch {
	case f.Kind == guarantee.Delay:
		t.marked(result.Unexpected, "Step %s keeps clients waiting for longer than a scenario allows.", t.step)
	case t.isOurLimit(f):
		t.marked(result.Unexpected, "Step %s does not do what a scenario expects.", t.step)
		t.part("expected", f.Rule, 2)
	default:
		t.marked(result.Unexpected, "Step %s is broken.", t.step)
		t.part("guarantee", f.Rule, 2)
		t.part("without it", f.Harm, 2)
	}
	t.part("scenario", f.run.Scenario+". "+f.run.Job.Cell.Asks, 3)
	isSequel := false
	switch {
	case isHarm(f):
		t.part("client saw", f.Incident, 6)
	case f.Kind == guarantee.Invariant:
		t.part("invariant", f.Name+": "+f.Incident, 4)
		harm, isHurt := t.harmAfter(f)
		if !isHurt {
			harm.Incident = "No wrong answer yet: an invariant breaks before the harm is done."
		}
		t.part("client saw", harm.Incident, 4)
		isSequel = harm.isSequel
	default:
		t.part("happened", f.Incident, 6)
	}
	if crash, ok := t.crashBeside(f); ok {
		t.part("inside", crash.Incident, 3)
	}
	t.writeLink(t.leads()[f.run.Scenario].function, f.Section(f.run.Scenario, f.run.Column))
	t.writeReplay(f, isSequel)
	if t.isOurLimit(f) {
		fmt.Fprintln(t.out)
		t.writeNoHarm()
	}
}

// tellUnrepeatable tells a simulated failure that its own seed has not repeated.
func (t *tester) tellUnrepeatable(f finding) {
	fmt.Fprintln(t.out)
	t.marked(result.Unexpected, "A simulated run failed, but its own seed does not repeat that: %s", f.run.Scenario)
	t.part("happened", f.Name+": "+f.Incident, 4)
	t.part("so", "Something other than the seed had a say: the machine, our simulator, or code that is not deterministic. This run cannot tell which.", 3)
	t.verbatim("history", f.run.History)
	t.writeReplay(f, false)
}

// crashBeside returns a crash in the cell of f, unless f explains itself.
func (t *tester) crashBeside(f finding) (finding, bool) {
	crashes := slicesx.Filter(findingsOf([]batch.Run{f.run}, false), func(other finding) bool { return other.Kind == guarantee.Crash })
	if len(crashes) == 0 || f.Kind == guarantee.Crash || f.Kind == guarantee.Invariant {
		return finding{}, false
	}
	return crashes[0], true
}

// tellDoubt tells a finding that a busy machine may have caused.
func (t *tester) tellDoubt(f finding) {
	t.marked(result.Inconclusive, "A scenario failed, but the machine may have been too busy: %s", f.run.Scenario)
	t.part("happened", f.Incident, 6)
	switch {
	case t.hasRecurred(f):
		t.part("alone", "It failed again. Try when the machine is quiet. If it still fails, the fault is ours.", 2)
	case slices.ContainsFunc(t.repeats, isSurprise):
		t.part("alone", "It did not pass either, for another reason.", 2)
	default:
		t.part("alone", "It passed. So either the machine was busy, or the fault is rare.", 2)
	}
	t.verbatim("history", f.run.History)
	t.writeReplay(f, false)
}

func (t *tester) writeReplay(f finding, keepGoing bool) {
	again := t.replay(f.run.Cell)
	if keepGoing {
		again += " -keep-going"
	}
	t.verbatim("again", again)
	if !f.run.Job.Cell.Repeats() {
		t.field(strings.Repeat(" ", len(label(""))), "Its timing can vary, so it may take several tries to fail.", 3)
	}
}

// writeLink links the section that teaches the changed function nearest to function. If no
// page does, it links otherwise, unless that is "".
func (t *tester) writeLink(function, otherwise string) {
	if sections := t.change.Sections(function); len(sections) > 0 {
		t.verbatim("read", sections[0])
	} else if otherwise != "" {
		t.verbatim("read", otherwise)
	}
}

// replay returns the command that repeats a cell.
func (t *tester) replay(c result.Cell) string {
	if t.flags.Full {
		return c.Replay() + " -full"
	}
	return c.Replay()
}

// part prints a part of a narrative.
func (t *tester) part(name, text string, maxLines int) { t.field(label(name), text, maxLines) }

// verbatim prints a part that stays on one line, so that it can be pasted.
func (t *tester) verbatim(name, text string) { fmt.Fprintln(t.out, label(name)+text) }

func label(name string) string { return fmt.Sprintf("  %-12s", name+":") }
