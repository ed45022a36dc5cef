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

// writeEnding prints the reader's change and explains one failure. It returns the reason for the last line, or ""
// if the step has passed. The functions whose names begin with tell return that reason too.
func (t *tester) writeEnding() (failure string) {
	if t.status() == cmdline.ExitOK {
		if len(t.change.Packages()) > 0 {
			fmt.Fprint(t.out, "\n", t.change)
		}
		return ""
	}
	t.writeFindings()
	fmt.Fprintln(t.out)
	failure = t.tellFailure(t.findings())
	if t.hasStopped() {
		t.writeLeftOut()
	}
	return failure
}

// tellFailure chooses the failure to explain.
func (t *tester) tellFailure(findings []finding) string {
	if len(findings) > 0 && t.isUnrepeatable(findings[0]) {
		return t.tellUnrepeatable(findings[0])
	}
	isProven := len(findings) > 0 && t.isProven(findings[0])
	isBroken := isProven && !t.isOurLimit(findings[0])
	hasRace := slices.ContainsFunc(t.failures, gotest.Failure.IsRace)
	if t.stories.Failure != "" && !isBroken && !hasRace && !t.hasStopped() {
		fmt.Fprintln(t.out, t.stories.Text)
		t.writeNoHarm()
		return t.stories.Failure
	}

	fmt.Fprint(t.out, t.change)
	switch {
	case t.goTestHangs():
		return t.tellGoTest(t.nearestFailure())
	case isBroken, isProven && !hasRace:
		return t.tellFinding(findings[0])
	case len(t.failures) > 0:
		return t.tellGoTest(t.nearestFailure())
	case len(findings) > 0:
		return t.tellDoubt(findings[0])
	}
	return t.tellWorst(slicesx.Filter(t.runs, isSurprise))
}

const (
	noHarm   = "No scenario found a wrong answer or a safety violation."
	oldValue = "You changed only a number, and our tests assume its old value.\n" +
		"Before you update them, check for yourself that the new value is safe."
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
		what = append(what, fmt.Sprintf("%d of %d scenario runs", all-len(t.runs), all))
		commands = append(commands, "go run ./harness matrix -steps "+strings.TrimPrefix(t.step, "0"))
	}
	if t.withTests && len(t.goTests) == 0 {
		what = append(what, "the Go tests")
		commands = append(commands, "go test ./steps/"+feature.Dir(t.step)+"/...")
	}
	if len(what) > 0 {
		fmt.Fprintf(t.out, "\nSkipped %s. To run them:\n  %s\n", strings.Join(what, " and "), strings.Join(commands, "; "))
	}
}

// tellWorst ends a run in which no guarantee was violated, but some runs did not have the expected result.
func (t *tester) tellWorst(surprises []batch.Run) string {
	worst := result.Worst(batch.Cells(surprises))
	asks := surprises[slices.Index(batch.Cells(surprises), worst)].Job.Cell.Asks
	if worst.Look() == result.Inconclusive {
		t.marked(worst.Look(), "A scenario was inconclusive. If the machine was busy, try again.")
		t.part("scenario", asks, 3)
		t.part("reason", worst.Reason, 8)
		t.verbatim("rerun", t.replay(worst))
		t.writeIfTuned("\nIf this also happens on an idle machine, the cause is the number you changed.")
		return "a scenario was inconclusive"
	}
	t.marked(worst.Look(), "A scenario passed on step %s, but should have failed.", feature.Step(worst.Column))
	t.part("scenario", asks, 3)
	t.part("expected", worst.Why, 5)
	t.part("note", "Either you fixed this bug early, or the scenario no longer detects it.", 3)
	t.verbatim("rerun", t.replay(worst))
	t.writeIfTuned("\n" + noHarm + "\n" + oldValue)
	return "an expected failure did not happen"
}

func (t *tester) tellFinding(f finding) (failure string) {
	switch {
	case f.Kind == guarantee.Delay:
		failure = "clients waited too long"
		t.marked(result.Unexpected, "Step %s keeps clients waiting for longer than a scenario allows.", t.step)
	case t.isOurLimit(f):
		failure = "a scenario expects a different limit"
		t.marked(result.Unexpected, "Step %s does not do what a scenario expects.", t.step)
		t.part("expected", f.Rule, 2)
	default:
		failure = f.label()
		t.marked(result.Unexpected, "Step %s has a bug.", t.step)
		t.part("guarantee", f.Rule, 2)
		t.part("impact", f.Harm, 2)
	}
	t.part("scenario", f.run.Job.Cell.Asks, 3)
	isSequel := false
	switch {
	case isHarm(f):
		t.part("client saw", f.Incident, 6)
	case f.Kind == guarantee.Invariant:
		t.part("invariant", f.Name+": "+f.Incident, 4)
		harm, isHurt := t.harmAfter(f)
		if !isHurt {
			harm.Incident = "Nothing wrong yet: the invariant caught the bug first."
		}
		t.part("client saw", harm.Incident, 4)
		isSequel = harm.isSequel
	default:
		t.part("observed", f.Incident, 6)
	}
	if crash, ok := t.crashBeside(f); ok {
		t.part("crash", crash.Incident, 3)
	}
	t.writeLink(t.leads()[f.run.Scenario].function, f.Section(f.run.Scenario, f.run.Column))
	t.writeReplay(f, isSequel)
	if t.isOurLimit(f) {
		fmt.Fprintln(t.out)
		t.writeNoHarm()
	}
	return failure
}

// tellUnrepeatable tells a simulated failure that its own seed has not repeated.
func (t *tester) tellUnrepeatable(f finding) string {
	t.marked(result.Unexpected, "A simulated scenario failed, but the same seed did not reproduce it.")
	t.part("scenario", f.run.Job.Cell.Asks, 3)
	t.part("observed", f.Name+": "+f.Incident, 4)
	t.part("note", "The cause may be nondeterministic code, the machine, or a bug in our simulator.", 3)
	t.verbatim("history", f.run.History)
	t.writeReplay(f, false)
	return "a failure could not be reproduced"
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
func (t *tester) tellDoubt(f finding) string {
	t.marked(result.Inconclusive, "A scenario failed, but the machine may have been too busy.")
	t.part("scenario", f.run.Job.Cell.Asks, 3)
	t.part("observed", f.Incident, 6)
	switch {
	case t.hasRecurred(f):
		t.part("retry", "It failed again on its own. If it also fails on an idle machine, please report it as our bug.", 2)
	case slices.ContainsFunc(t.repeats, isSurprise):
		t.part("retry", "It failed again on its own, but for a different reason.", 2)
	default:
		t.part("retry", "It passed on its own, so either the machine was busy or the bug is rare.", 2)
	}
	t.verbatim("history", f.run.History)
	t.writeReplay(f, false)
	return "a scenario failed, possibly because the machine was busy"
}

func (t *tester) writeReplay(f finding, keepGoing bool) {
	again := t.replay(f.run.Cell)
	if keepGoing {
		again += " -keep-going"
	}
	t.verbatim("rerun", again)
	if !f.run.Job.Cell.Repeats() {
		t.field(strings.Repeat(" ", len(label(""))), "It depends on timing, so you may need several tries.", 3)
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
