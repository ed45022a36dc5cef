package judge

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/progress"
	"zeyrho/harness/util/slicesx"
)

// This file says what a run has shown, and what it could not test. The simulator makes up for a power
// failure that was left out.

// firstStageWithDisk is the first stage that the simulator runs.
const firstStageWithDisk = 4

// conclude ends a run in which no guarantee was broken, and returns its exit status. If a test needed a
// power failure that this machine cannot give, the simulator has the last word.
func (j *judgeRun) conclude(ctx context.Context, all verdictList) (int, error) {
	untested := all.withoutPowerFailure()
	if untested == nil || j.syncMethod() == syncprobe.Power { // then the store is the obstacle, and its line says so
		j.printSummary(all)
		return all.status(), nil
	}

	meaning := "A store with a missing fsync can pass here."
	if j.simulatorScript != "" && j.step >= firstStageWithDisk {
		status, err := j.simulatePowerFailures(ctx)
		switch {
		case err != nil:
			return cmdline.ExitUsage, err
		case status == cmdline.ExitOK:
			meaning = "Your store survived the simulator's power failures instead."
		case status == cmdline.ExitViolation:
			j.progressBar.Above(j.out, "The only faults were kills and power failures, so first check your syncs, and how you read your files back.")
			return status, nil
		case status != cmdline.ExitInconclusive:
			return status, nil
		}
	}
	j.printSummary(all)
	text := fmt.Sprintf("Untested: a power failure of your real program, in %s. %s %s", strings.Join(untested, ", "), meaning, syncprobe.Remedy)
	j.progressBar.Above(j.out, strings.Join(wrap(text), "\n"))
	return all.status(), nil
}

// withoutPowerFailure returns the names of the tests that needed a power failure and had none.
func (all verdictList) withoutPowerFailure() []string {
	isMissing := func(e history.Event) bool { return e.Code == cause.NoPowerFailure }
	untested := slicesx.Filter(all, func(v verdict) bool {
		return v.result != grade.Skipped && slices.ContainsFunc(eventsOf(v.History, cause.Untested), isMissing)
	})
	return slicesx.Map(untested, func(v verdict) string { return v.Name })
}

// simulatePowerFailures runs the store in the simulator, with no faults but kills and power failures.
// It returns the simulator's exit status, which means what the judge's does.
func (j *judgeRun) simulatePowerFailures(ctx context.Context) (int, error) {
	j.progressBar.Above(j.out, "\nThis machine cannot simulate a power failure for a real process, so the simulator runs your store instead.")
	j.progressBar.Clear()
	cmd := exec.CommandContext(ctx, "sh", j.simulatorScript, fmt.Sprint(j.step))
	cmd.Env = append(os.Environ(), "SEED=", "SEEDS=16", "DISK=1")
	cmd.Stdout, cmd.Stderr = j.out, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // so that it ends its workers
	defer progress.During("simulating power failures")()
	err := cmd.Run()
	if ctx.Err() != nil {
		return cmdline.ExitUsage, ctx.Err()
	}
	if cmd.ProcessState == nil || !cmd.ProcessState.Exited() {
		return cmdline.ExitUsage, fmt.Errorf("the simulator gave no verdict: %w. To try again: make sim-%d DISK=1", err, j.step)
	}
	return cmd.ProcessState.ExitCode(), nil
}

// printSummary prints the summary, unless only some of a stage's tests were chosen.
func (j *judgeRun) printSummary(all verdictList) {
	if j.anyRaft || j.step > 0 && j.onlyScenario == "" && j.tasks == (taskRange{}) {
		j.progressBar.Above(j.out, j.summary(all))
	}
}

// partsNotTested returns a sentence for each part of a green test that could not be run.
func (v verdict) partsNotTested() (all []string) {
	if v.result != grade.Pass {
		return nil
	}
	for _, e := range eventsOf(v.History, cause.Untested) {
		if line := "Only partly tested: " + e.Text + "."; !slices.Contains(all, line) {
			all = append(all, line)
		}
	}
	return all
}

// skippedRules says how many of the conversations could not be held, or returns "".
func (v verdict) skippedRules() string {
	n := len(rulesMarked(v.History, raftrules.Skipped))
	if n == 0 {
		return ""
	}
	if excused := len(eventsOf(v.History, cause.Excused)); excused > 0 {
		return fmt.Sprintf("%s (%d failed after a guess by the judge and may hide a bug; ONLY=rules says what to do)", describe.Plural(n, "rule"), excused)
	}
	return describe.Plural(n, "rule") + " (ONLY=rules lists them)"
}

// describeNotTested returns the sentences about what could not be tested, each with a space before it, or "".
func (all verdictList) describeNotTested() (text string) {
	var skipped, partly []string
	for _, v := range all {
		switch {
		case v.result == grade.Skipped, v.result == grade.Unchecked:
			skipped = append(skipped, v.Name)
		case v.skippedRules() != "":
			skipped = append(skipped, v.skippedRules())
		case v.partsNotTested() != nil:
			partly = append(partly, v.Name)
		}
	}
	if skipped != nil {
		text += " Not tested: " + strings.Join(skipped, ", ") + "."
	}
	if partly != nil {
		text += " Only partly tested: " + strings.Join(partly, ", ") + "."
	}
	return text
}

// summary sums up a run by stages in which no guarantee was broken.
func (j *judgeRun) summary(all verdictList) string {
	if j.anyRaft {
		return strings.Join(wrap(anyRaftSummary(all)), "\n")
	}
	if j.challenge != "" {
		return j.challengeSummary(all) + all.describeNotTested()
	}
	if j.part != "" {
		return j.partSummary(all) + all.describeNotTested()
	}
	passed := fmt.Sprintf("stages 01 to %02d", j.step)
	if j.step == 1 {
		passed = "stage 01"
	}
	text := fmt.Sprintf("Your store passed the tests of %s%s.", passed, all.caveat())
	if all.has(grade.Inconclusive) {
		text = fmt.Sprintf("No test of %s failed, but a test marked ? was inconclusive.", passed)
	}
	text += all.describeNotTested()
	if j.step < stages.Last && all.has(grade.Pass) {
		text += fmt.Sprintf(" Next: stage %02d.", j.step+1)
	}
	return text
}

// caveat returns the words that end a claim about guarantees, if not everything could be tested.
func (all verdictList) caveat() string {
	if all.describeNotTested() == "" {
		return ""
	}
	return ", as far as they could be run"
}

// remarks returns what a sheet must say about a green test, or "".
func (v verdict) remarks() string {
	lines := slicesx.Map(v.setAside, func(earlier verdict) string { return "It " + v.whyAgain(earlier) })
	if text := v.conversationsSetAside(); text != "" {
		lines = append(lines, text)
	}
	if rules := v.skippedRules(); rules != "" {
		lines = append(lines, "Not tested: "+rules+".")
	}
	return strings.Join(slices.Concat(lines, v.partsNotTested()), " ")
}
