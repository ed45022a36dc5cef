package stages

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/power"
)

// The tests in this file let the power fail between any two calls to the disk. Their conversations are
// in package raftrules.

// recoveryChecker is the checker of those tests.
const recoveryChecker = "recovery"

func crashPointTest() Test {
	return withCrashPoints(Test{
		Name: "crash-point",
		Asks: "The power fails between any two disk operations: does the store recover, with every acknowledged write?",
	}, 0, func(r *rig.Run, j raftrules.Judge) (raftrules.CrashResult, error) {
		return j.AskServerCrashPoints(r.Ctx), nil
	})
}

// crashPointsTest is crashPointTest for a node of three.
func crashPointsTest(stage int) Test {
	return withCrashPoints(Test{
		Name:   "crash-points",
		Asks:   "The power fails between any two disk operations on a node: does it recover, with every vote and entry that it acknowledged?",
		Traits: guide.Traits{StartsMany: true, TakesLong: true},
	}, stage, func(r *rig.Run, j raftrules.Judge) (raftrules.CrashResult, error) {
		return j.AskCrashPoints(r.Ctx)
	})
}

// withCrashPoints returns t, in which ask holds the conversations of a stage with nodes whose disks are recorded.
func withCrashPoints(t Test, stage int, ask func(*rig.Run, raftrules.Judge) (raftrules.CrashResult, error)) Test {
	t.Run = func(r *rig.Run) {
		if best, why := syncVisibility(r); best != syncprobe.Power {
			recordPowerStaysOn(r, why)
			return
		}
		result, err := ask(r, newRulesJudge(r, stage))
		if hasHung(r) {
			return
		}
		if foreign, ok := errors.AsType[raftrules.ForeignProtocolError](err); ok {
			r.Rec.Event(history.Event{Kind: Absent, Text: foreign.Lacks})
			return
		}
		recordCrashResult(r, result)
	}
	t.Checkers = []check.Checker{check.Witness(recoveryChecker)}
	t.Kind, t.Power = Standalone, true
	return t
}

// recordPowerStaysOn skips a test that needs a power failure.
func recordPowerStaysOn(r *rig.Run, why error) {
	r.Rec.Event(history.Event{Kind: Absent, Node: string(syncprobe.Blind), Code: cause.NoPowerFailure, Text: why.Error()})
}

func recordCrashResult(r *rig.Run, result raftrules.CrashResult) {
	subject := "Your node"
	if adapterOf(r).test.Topology == nil {
		subject = "Your store"
	}
	node, _ := result.Node.(*loneNode)
	switch {
	case result.RecordingErr != nil && syncprobe.ForgetsRemovedFiles(r.Dir):
		recordPowerStaysOn(r, syncprobe.ErrSharedFolder)
		return
	case result.RecordingErr != nil:
		recordPowerStaysOn(r, result.RecordingErr)
		return
	case result.Verdict == raftrules.Kept:
		for _, what := range result.Untested {
			recordUntested(r, what)
		}
		r.Expect(recoveryChecker, true, "it was started on %d of the %d different images that a power failure could leave", result.Tried, result.Found)
		return
	case result.Verdict == raftrules.Skipped && !result.BlocksGreenVerdict():
		r.Rec.Event(history.Event{Kind: Absent, Text: "messages that the harness can answer (" + result.Observed + ")"})
		return
	case result.Verdict != raftrules.Broken:
		r.Must(fmt.Errorf("it could not be tested: %s", result.Observed))
	}

	node.showAs(recoveryChecker, result.Events)
	if result.Failures == nil {
		r.RecordObservation(history.Event{Node: recoveryChecker, Code: node.failure}, false, "before any power failure: %s %s.", subject, result.Observed)
		return
	}

	if node.failure != "" { // Runner.Blame finds out whether the image is the cause
		r.Rec.Event(history.Event{Kind: history.Note, Node: recoveryChecker, Code: node.failure, Text: "it exited during startup"})
	}
	r.Must(recordPowerFailures(r, result.Failures))
	narrative := describePowerFailures(result.Failures)
	r.RecordObservation(history.Event{Node: recoveryChecker, Code: cause.CrashPoint}, false, "%s %s was restarted on the files that survived, and %s.", narrative, subject, result.Observed)
}

// describePowerFailures returns a sentence for each failure. The first begins in lower case.
func describePowerFailures(all []raftrules.PowerFailure) string {
	narrative := fmt.Sprintf("the power failed %s: %s.", all[0].Operation, all[0].When)
	for _, f := range all[1:] {
		narrative += fmt.Sprintf(" After a restart, it failed again %s: %s.", f.Operation, f.When)
	}
	return narrative
}

// recordPowerFailures notes what each failure has lost, and keeps the files that it has left.
func recordPowerFailures(r *rig.Run, all []raftrules.PowerFailure) error {
	for i, f := range all {
		for _, loss := range f.Losses {
			if f.SplitsWrite && loss.Cause == cause.LostPart {
				loss.Cause = cause.LostAtomicity
			}
			r.Rec.Event(history.Event{Kind: history.Note, Node: rig.ServerName, Code: loss.Cause, Text: power.LossNotePrefix + loss.Text})
		}
		if err := f.Restore(filepath.Join(r.Dir, fmt.Sprint("after-power-failure-", i+1))); err != nil {
			return err
		}
	}
	return nil
}

func (n *loneNode) RecordStarts() { n.recordingFile = n.dir + ".recording" }

func (n *loneNode) Recording() (*power.Recording, error) {
	n.recorded.Power.Flush()
	return n.recording, n.recording.Update()
}

func (n *loneNode) SlowSyncs(by time.Duration) { n.recorded.Power.Slow(by) }
