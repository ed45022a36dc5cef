package judge

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/progress"
)

// The tests in this file dictate what the checkers find, and look at what the judge makes of it.

// scripted returns a test whose runs end as marks says, one mark for each run. Any further run passes.
func scripted(name, marks string) placedTest {
	verdicts := map[string]check.Verdict{"✓": check.Pass, "✗": check.Violation, "?": check.Inconclusive}
	left := strings.Split(marks, "")
	var mark string
	run := func(*rig.Run) { mark, left = left[0], append(left[1:], "✓") }
	dictated := func(*history.History) check.Finding {
		return check.Finding{Checker: "dictated", Verdict: verdicts[mark], Reason: "as scripted"}
	}
	test := stages.Test{Name: name, Asks: "Well?", Kind: stages.Protocol, Ending: stages.NoEnding, Run: run, Checkers: []check.Checker{dictated}}
	return placedTest{Test: test, level: 1}
}

// newJudgeRun returns a run of stage 01 on a right store, and what it prints.
func newJudgeRun(t *testing.T) (*judgeRun, *lockedBuffer) {
	out := new(lockedBuffer)
	j := &judgeRun{options: &options{step: 1, seed: 1, out: out, outputDir: t.TempDir()}, progressBar: progress.New(0)}
	j.runner = stages.Store{Command: []string{stageProgram(t, 1)}, Dir: t.TempDir()}.NewRunner()
	return j, out
}

func TestOnlyAnInconclusiveRunIsRepeatedAndOnlyOnce(t *testing.T) {
	t.Parallel()
	for marks, want := range map[string]grade.Result{
		"✓✗": grade.Pass, "✗✓": grade.Fail, "?✓": grade.Pass, "?✗✓": grade.Fail, "??✓": grade.Inconclusive,
	} {
		for _, oneAtATime := range []bool{false, true} {
			j, _ := newJudgeRun(t)
			j.oneAtATime = oneAtATime
			v := j.judgeTest(t.Context(), scripted("q", marks))
			assert.Equal(t, want, v.result, marks)
			assert.Equal(t, strings.HasPrefix(marks, "?"), len(v.setAside) == 1, marks)
		}
	}
}

func TestTheLinesAndTheExitStatusFollowTheVerdicts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		first, second, planned string
		status                 int
		lines                  string
	}{
		{"✓", "✓", "✗", cmdline.ExitOK, `^✓ a: Well\? ✓ b: Well\? ✗ c: .* Your store passed the tests of stage 01\. Next: stage 02\.$`},
		{"?✓", "✓", "??", cmdline.ExitOK, `^… a ran again, because its first attempt could not be judged\. ✓ a: .* \? c: .* Your store passed`},
		{"??", "✓", "✗", cmdline.ExitInconclusive, `\? a: .* ✓ b: .* No test of stage 01 failed, but a test marked \? was inconclusive\.`},
		{"??", "✗", "✗", cmdline.ExitViolation, `\? a: .* ✗ b: .*\(open it in a browser\)$`},
		{"✗", "✓", "✗", cmdline.ExitViolation, `^✗ a: Well\? dictated: as scripted [^✓✗]*\(open it in a browser\)$`},
	} {
		j, out := newJudgeRun(t)
		tests := []placedTest{scripted("a", c.first), scripted("b", c.second), scripted("c", c.planned)}
		tests[2].failsByDesign = true
		status, err := j.runTests(t.Context(), tests)
		require.NoError(t, err)
		assert.Equal(t, c.status, status, "%s", out)
		assert.Regexp(t, c.lines, unwrapped(out.String()))
	}
}

func TestAFailureCallsOffTheLaterTestsOnly(t *testing.T) {
	t.Parallel()
	earlier, failing, running, waiting := scripted("a", "✓"), scripted("b", "✗"), scripted("c", "✓"), scripted("d", "✓")
	began, calledOff := make(chan struct{}), make(chan struct{})
	earlier.Run = onceClosed(calledOff, earlier.Run)
	failing.Run = onceClosed(began, failing.Run)
	running.Run = func(r *rig.Run) {
		close(began)
		<-r.Ctx.Done()
		close(calledOff)
	}
	waiting.exclusive, waiting.urgency = true, older
	waiting.Run = func(*rig.Run) { t.Error("a test has started after the failure") }

	j, out := newJudgeRun(t)
	status, err := j.runTests(t.Context(), []placedTest{earlier, failing, running, waiting})
	require.NoError(t, err)
	assert.Equal(t, cmdline.ExitViolation, status)
	assert.Regexp(t, `^✓ a: Well\? ✗ b: [^✓✗]*$`, unwrapped(out.String()))
}

// onceClosed returns a plot that waits for gate, and then goes on as plot does.
func onceClosed(gate <-chan struct{}, plot func(*rig.Run)) func(*rig.Run) {
	return func(r *rig.Run) {
		select {
		case <-gate:
			plot(r)
		case <-r.Ctx.Done():
		}
	}
}

func TestAPlannedFailureCallsOffNothing(t *testing.T) {
	t.Parallel()
	tests := []placedTest{scripted("a", "✓"), scripted("b", "✗"), scripted("c", "✗")}
	tests[1].failsByDesign, tests[1].exclusive, tests[2].failsByDesign = true, true, true
	j, out := newJudgeRun(t)
	status, err := j.runTests(t.Context(), tests)
	require.NoError(t, err)
	assert.Equal(t, cmdline.ExitOK, status)
	assert.Contains(t, out.String(), "✗ c:")
}

func TestTheSheetAndTheExitStatusFollowTheVerdicts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		hello, baseline string
		status          int
		sheet, why      string
	}{
		{"✓", "✓", cmdline.ExitOK, "stage 1, 2 of 2: pass, pass", "^$"},
		{"✓", "?✓", cmdline.ExitOK, "stage 1, 2 of 2: pass, pass", "✓ baseline: It ran again, because its first attempt could not be judged."},
		{"✓", "??", cmdline.ExitInconclusive, "stage 0, 1 of 1: pass, inconclusive", `(?s)\? baseline.*as scripted`},
		{"✓", "✗", cmdline.ExitViolation, "stage 0, 1 of 2: pass, fail", "(?s)✗ baseline.*as scripted"},
		{"✗", "✓", cmdline.ExitViolation, "stage 0, 0 of 2: fail, not asked", "✗ hello"},
		{"??", "✓", cmdline.ExitInconclusive, "not judged, 0 of 0: not asked, not asked", "as scripted"},
	} {
		j, out := newJudgeRun(t)
		j.printJSON = true
		tests := []placedTest{scripted("hello", c.hello), scripted("baseline", c.baseline)}
		tests[0].exclusive, tests[0].Traits.Prerequisite = true, true
		status, err := j.printSheet(t.Context(), tests)
		require.NoError(t, err)
		var s grade.Sheet
		require.NoError(t, json.Unmarshal([]byte(out.String()), &s))
		assert.Equal(t, c.status, status, "%s", out)
		assert.Equal(t, c.sheet, fmt.Sprintf("%s, %d of %d: %s, %s", s.Verdict, s.Points, s.Possible, s.Tests[0].Result, s.Tests[1].Result))
		assert.Regexp(t, c.why, s.Why)
		assert.Equal(t, status != cmdline.ExitOK, s.Again != "", "%s", out)
	}
}

func TestTheFindingThatExplainsTheOthersDecides(t *testing.T) {
	rule := check.Finding{Checker: raftwatch.Checker, Verdict: check.Violation}
	crash := check.Finding{Checker: "crash", Verdict: check.Violation}
	lost := check.Finding{Checker: "durability", Verdict: check.Violation}
	trouble := check.Finding{Checker: "harness", Verdict: check.Inconclusive}
	tooLittle := check.Finding{Checker: "coverage", Verdict: check.Inconclusive}
	for _, c := range []struct {
		findings []check.Finding
		decides  check.Finding
		result   grade.Result
	}{
		{[]check.Finding{lost, crash, rule}, rule, grade.Fail},
		{[]check.Finding{lost, crash}, crash, grade.Fail},
		{[]check.Finding{trouble, tooLittle, lost}, lost, grade.Fail},
		{[]check.Finding{tooLittle, trouble}, trouble, grade.Inconclusive},
		{[]check.Finding{{Verdict: check.Pass}, tooLittle}, tooLittle, grade.Inconclusive},
	} {
		v := decideVerdict(placedTest{}, rig.Outcome{Findings: c.findings})
		assert.Equal(t, c.decides, v.finding)
		assert.Equal(t, c.result, v.result)
	}

	skipped := history.History{Events: []history.Event{{Kind: stages.Absent}}}
	assert.Equal(t, grade.Fail, decideVerdict(placedTest{}, rig.Outcome{Findings: []check.Finding{rule}, History: skipped}).result)
	assert.Equal(t, grade.Skipped, decideVerdict(placedTest{}, rig.Outcome{Findings: []check.Finding{tooLittle}, History: skipped}).result)
}

func TestOnlyWhatFollowsTheLastFaultIsEvidence(t *testing.T) {
	faults := []history.Event{{Kind: history.Fault, At: 1}, {Kind: history.Fault, At: 5}}
	write := history.Op{Kind: history.Put, Return: 3, Outcome: history.OK, Status: history.Done}
	conflict := history.Op{Kind: history.Put, Return: 9, Outcome: history.OK, Status: history.Conflict}
	seenAt := func(at int64) []history.Event { return append(faults, history.Event{Kind: history.Seen, At: at}) }

	assert.Contains(t, lackingEvidence(history.History{Ops: []history.Op{write}, Events: seenAt(4)}), "after the last fault")
	assert.Empty(t, lackingEvidence(history.History{Ops: []history.Op{write}, Events: seenAt(6)}))
	assert.Contains(t, lackingEvidence(history.History{Ops: []history.Op{conflict}, Events: faults}), "acknowledged no write")
}

func TestAChallengeIsMetOnlyIfAllItsTestsWereAsked(t *testing.T) {
	const ofStage, ofChallenge = stages.Last, stages.Last + 1
	j := &judgeRun{options: &options{step: stages.Last, challenge: "reads"}}
	for _, c := range []struct {
		level  int
		result grade.Result
		status int
		words  string
	}{
		{ofChallenge, grade.Pass, cmdline.ExitOK, "meets the challenge reads, and passed the tests of all stages."},
		{ofStage, grade.Skipped, cmdline.ExitOK, "all stages, as far as they could be run. Not tested: q."},
		{ofStage, grade.Inconclusive, cmdline.ExitInconclusive, "marked ? was inconclusive, so the challenge"},
		{ofChallenge, grade.Skipped, cmdline.ExitInconclusive, "the challenge reads is not confirmed. One of its tests controls"},
		{ofChallenge, grade.Unchecked, cmdline.ExitInconclusive, "syncs could not be counted here"},
	} {
		all := verdictList{{Name: "q", level: c.level, result: c.result}}
		assert.Equal(t, c.status, all.status(), c.words)
		assert.Contains(t, j.summary(all), c.words)
	}
}

func TestALineSaysWhatWasNotAsked(t *testing.T) {
	for want, e := range map[string]history.Event{
		"– hello: skipped, because your store has no POST /txn": {Kind: stages.Absent, Text: "POST /txn"},
		"– hello: not checked, because this machine cannot":     {Kind: stages.Absent, Node: string(syncprobe.Blind)},
		"Only partly tested: no vote was seen.":                 {Kind: cause.Untested, Text: "no vote was seen"},
	} {
		var out lockedBuffer
		j := &judgeRun{options: &options{out: &out, outputDir: t.TempDir()}, progressBar: progress.New(0)}
		outcome := rig.Outcome{Findings: []check.Finding{{Verdict: check.Pass}}, History: history.History{Events: []history.Event{e}}}
		require.NoError(t, j.printVerdict(decideVerdict(scripted("hello", "✓"), outcome)))
		assert.Contains(t, out.String(), want)
	}
}

func TestAnAttemptThatIsSetAsideIsKeptButQuotedOnlyIfTheTestDoesNotPass(t *testing.T) {
	t.Parallel()
	for marks, isQuoted := range map[string]bool{"?✓": false, "??": true, "?✗": true} {
		j, out := newJudgeRun(t)
		_, err := j.runTests(t.Context(), []placedTest{scripted("q", marks)})
		require.NoError(t, err)
		kept, _ := filepath.Glob(filepath.Join(j.outputDir, "runs", "*-attempt-1.jsonl"))
		require.Len(t, kept, 1)
		assert.Equal(t, isQuoted, strings.Contains(out.String(), "Discarded run: as scripted."), "%s", out)
		assert.Equal(t, isQuoted, strings.Contains(out.String(), "History: "+kept[0]), "%s", out)
	}
}

func TestANoticeOfABusyMachineIsQuietAfterAPassAndWholeOtherwise(t *testing.T) {
	busy := verdict{obstacle: rig.Undecided, finding: check.Finding{Cause: cause.Busy, Reason: "PUT /kv/k\n  got no answer"}}
	assert.Equal(t, "ran again, because this machine was busy.", verdict{result: grade.Pass}.whyAgain(busy))
	assert.Contains(t, verdict{result: grade.Inconclusive}.whyAgain(busy), "PUT /kv/k got no answer.")
}

func TestNothingLowersAWrongAnswer(t *testing.T) {
	wrong := check.Finding{Checker: cause.LinearizabilityChecker, Verdict: check.Violation}
	crash := check.Finding{Checker: cause.CrashChecker, Verdict: check.Violation}
	lateStart := check.Finding{Checker: cause.CrashChecker, Verdict: check.Inconclusive, Cause: cause.Busy}
	after := func(e history.Event, findings ...check.Finding) verdict {
		return decideVerdict(placedTest{}, rig.Outcome{Findings: findings, History: history.History{Events: []history.Event{e}}})
	}
	fullDisk, failedStart := history.Event{Code: cause.DiskFull}, history.Event{Code: cause.NotRestarted}

	assert.Equal(t, grade.Fail, after(history.Event{Kind: stages.Absent}, wrong).result, "a later skip")
	assert.Equal(t, grade.Fail, after(failedStart, wrong, lateStart).result, "a later hold-up")
	assert.Equal(t, wrong, after(fullDisk, wrong, crash).finding, "a full disk")
	assert.False(t, after(failedStart, wrong, crash).onlyFailedToStart(), "an instrument")

	assert.Equal(t, grade.Inconclusive, after(history.Event{Kind: stages.Absent}, lateStart).result)
	assert.Equal(t, grade.Inconclusive, after(fullDisk, crash).result)
	assert.True(t, after(failedStart, crash).onlyFailedToStart())
}
