package steptest

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/change/changetest"
	"zeyrho/harness/lab/player"
	"zeyrho/harness/lab/player/gotest"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/util/testdir"
)

// unplayable is the report of a story that has failed without showing harm.
var unplayable = player.Report{Text: "‼ A story test failed\n", Failure: `story "x" could not run to the end`}

// changedSnapshots returns a clone's change, in which Catchup.save has the given body. Ours is empty.
func changedSnapshots(t *testing.T, body string) change.Change {
	const file = "steps/06-catchup/catchup/catchup.go"
	code := func(body string) string {
		return "package catchup\n\nfunc (c *Catchup) save() {" + body + "}\n"
	}
	clone := changetest.Clone(t, map[string]string{
		file:                        code(""),
		"docs/inside/06-catchup.md": "## Save it\n<!-- code: " + file + " Catchup.save -->\n```go\n```\n",
	})
	clone.Write(file, code(body))
	return change.Find(t.Context(), clone.Dir, "06")
}

func TestAfterAChangeTheNearestScenariosRunFirstAndNoneIsLeftOut(t *testing.T) {
	run := &tester{step: "06", flags: batch.Flags{Seeds: 1}, change: changedSnapshots(t, "return")}
	all := slices.Concat(run.jobs())
	sorted := run.nearestFirst(slices.Clone(all))
	assert.Len(t, sorted, len(all))
	assert.Equal(t, change.SameFunction, run.leads()[sorted[0].Scenario].nearness)
	assert.Less(t, run.leads()[all[0].Scenario].nearness, change.SameFunction, "the order has changed")
}

func TestTheFirstHarmEndsTheRunOnlyAfterAChange(t *testing.T) {
	run := pretend("06", in(map[string]check.Finding{"power-loss 06": badLeader}))
	run.runs = slicesx.Filter(run.runs, isSurprise)[:1]
	assert.False(t, run.isEnough(run.runs[0]))

	run.change, run.withTests = changedSnapshots(t, "return"), true
	assert.True(t, run.hasStopped())
	assert.Regexp(t, `(?s)\nYou changed Catchup.save, in \S+:3.\n‼ Step 06 has a bug.*read: +docs/inside/06-catchup.md#save-it\n`+
		`.*Skipped \d+ of \d+ scenario runs and the Go tests.*matrix -steps 6; go test ./steps/06-catchup/...\n\nFAIL step 06: [^\n]*\n$`, finish(run))
}

func TestWhatABusyMachineCanCauseIsBrokenOnlyIfItRecursAfterAChange(t *testing.T) {
	silence := violation("refusal", "one request got no answer")
	passed := check.Finding{Checker: "refusal", Verdict: check.Pass}
	for _, c := range []struct {
		body  string
		alone check.Finding
		want  string
	}{
		{"return", passed, `You changed .*\n\? A scenario failed, but the machine may have been too busy.\n  scenario: (.*\n)+.*no answer\n.*It passed`},
		{"", silence, `Git shows no changes.*\n(.*\n)?\? A scenario failed, but (.*\n)+.*no answer\n.*It failed again`},
		{"return", silence, `You changed .*\n‼ Step 06 has a bug`},
	} {
		run := pretend("06", in(map[string]check.Finding{"bad-input 06": silence}))
		run.change = changedSnapshots(t, c.body)
		assert.False(t, slices.ContainsFunc(run.runs, run.isEnough))
		require.NoError(t, run.confirm(t.Context(), func(_ context.Context, j batch.Job) (batch.Run, error) {
			return batch.Judged(j, rig.Outcome{Findings: []check.Finding{c.alone}}), nil
		}))
		assert.Regexp(t, c.want, finish(run))
		assert.Equal(t, cmdline.ExitViolation, run.status())
	}
}

func TestASimulatedFailureThatItsSeedDoesNotRepeatBlamesNobody(t *testing.T) {
	for want, again := range map[string][]check.Finding{
		`\n\n‼ A simulated scenario failed, but the same seed did not reproduce it.\n(.*\n)+.*n2 lacks 5`: nil,
		`You changed .*\n‼ Step 06 has a bug`: {badLeader},
	} {
		run := pretend("06", in(map[string]check.Finding{"power-loss 06": badLeader}))
		run.change = changedSnapshots(t, "return")
		require.NoError(t, run.confirm(t.Context(), func(_ context.Context, j batch.Job) (batch.Run, error) {
			return batch.Judged(j, rig.Outcome{Findings: again}), nil
		}))
		said := finish(run)
		assert.Regexp(t, want, said)
		assert.Equal(t, again != nil, strings.Contains(said, "You changed"))
		assert.Equal(t, cmdline.ExitViolation, run.status())
	}
}

func TestAClockInTheMapIsNamedButAPrintIsNot(t *testing.T) {
	const file, code = "steps/01-map/kv/map.go", "package kv\n\nimport (\n\"fmt\"\n\"time\"\n)\n\nfunc Apply() { fmt.Println(%s) }\n"
	clone := changetest.Clone(t, map[string]string{file: "package kv\n"})
	ours, err := filepath.Abs(root)
	require.NoError(t, err)
	withHarness := t.TempDir()
	for name, from := range map[string]string{"go.mod": ours, "go.sum": ours, "harness": ours, "steps": clone.Dir} {
		require.NoError(t, os.Symlink(filepath.Join(from, name), filepath.Join(withHarness, name)))
	}
	for printed, isNamed := range map[string]bool{"time.Now()": true, "time.Second": false} {
		clone.Write(file, fmt.Sprintf(code, printed))
		run := pretend("01", asPlanned)
		run.root, run.change = withHarness, change.Find(t.Context(), clone.Dir, "01")
		run.varying, err = run.findVarying(t.Context())
		require.NoError(t, err)
		said := finish(run)
		assert.Equal(t, isNamed, strings.Contains(said, file+":8: time.Now\n"), said)
		assert.True(t, strings.HasSuffix(said, "\nPASS step 01\n"), said)
	}
}

func TestAfterAChangeOfANumberOnlyHarmIsCalledBroken(t *testing.T) {
	const file = "steps/06-catchup/catchup/catchup.go"
	clone := changetest.Clone(t, map[string]string{file: "package catchup\n\nconst idle = 10\n"})
	clone.Write(file, "package catchup\n\nconst idle = 30\n")
	stepsDownLate := check.Finding{Checker: "inside", Verdict: check.Violation, Cause: "lead only with a quorum"}

	failedTest, failedStory := pretend("06", asPlanned), pretend("06", asPlanned)
	failedTest.failures = []gotest.Failure{{Dir: path.Dir(file), Test: "TestIdle"}}
	failedStory.stories = unplayable
	with := func(f check.Finding) *tester { return pretend("06", in(map[string]check.Finding{"power-loss 06": f})) }
	for run, isHarm := range map[*tester]bool{
		failedTest: false, failedStory: false, with(violation("cost", "too large")): false, with(stepsDownLate): false,
		with(badLeader): true, with(violation("durability", "it is gone")): true, with(violation("acknowledged", "before the sync")): true,
	} {
		run.change = change.Find(t.Context(), clone.Dir, "06")
		said := finish(run)
		assert.Equal(t, isHarm, strings.Contains(said, "has a bug"), said)
		assert.Equal(t, !isHarm, strings.Contains(said, oldValue+"\n\nFAIL "), said)
		assert.Equal(t, cmdline.ExitViolation, run.status())
	}
}

func TestOurTestsAreSaidToAssumeTheOldValueOnlyIfOneOfThemDisagrees(t *testing.T) {
	const dir = "steps/06-catchup/catchup"
	clone := changetest.Clone(t, map[string]string{dir + "/catchup.go": "package catchup\n\nconst idle = 10\n"})
	clone.Write(dir+"/catchup.go", "package catchup\n\nconst idle = 30\n")
	clone.Write(dir+"/my_test.go", "package catchup\n\nfunc TestMine() {}\n")

	ownTest := pretend("06", asPlanned)
	ownTest.failures = []gotest.Failure{{Dir: dir, Test: "TestMine"}}
	undecided := pretend("06", in(map[string]check.Finding{"power-loss 06": {Checker: "durability", Verdict: check.Inconclusive}}))
	for run, want := range map[*tester]string{ownTest: "A Go test failed", undecided: "If this also happens on an idle machine"} {
		run.change = change.Find(t.Context(), clone.Dir, "06")
		said := finish(run)
		assert.Contains(t, said, want)
		assert.NotContains(t, said, oldValue)
	}
}

func TestAFailureWithoutHarmDoesNotHideADataRace(t *testing.T) {
	failedStory := pretend("06", asPlanned)
	failedStory.stories = unplayable
	slow := pretend("06", in(map[string]check.Finding{"power-loss 06": violation("liveness", "client 4 completed 0")}))
	for _, run := range []*tester{failedStory, slow} {
		run.failures = []gotest.Failure{{Dir: "steps/06-catchup/catchup", Test: "TestIt", Message: "A data race. One goroutine writes."}}
		said := finish(run)
		assert.Contains(t, said, "Step 06 has a bug: a Go test found a data race.")
		assert.NotContains(t, said, noHarm)
	}
}

func TestACheckerIsExcusedOnlyForALimitThatItCopies(t *testing.T) {
	const file, code = "steps/01-map/kv/kv.go", "package kv\n\nconst MaxScan = 1000\nconst MaxKey = 1024\nconst other = 7\n"
	clone := changetest.Clone(t, map[string]string{file: code})
	for _, c := range []struct {
		old, fresh, scenario, checker string
		isBroken                      bool
	}{
		{"1000", "500", "bad-input", "page", false},
		{"1000", "500", "bad-input", "versions", true},
		{"1000", "500", "bad-input", "model", true},
		{"1024", "2048", "bad-input", "model", false},
		{"1024", "2048", "baseline", "model", true},
		{"7", "8", "bad-input", "page", true},
		{"1000", "other", "bad-input", "page", true},
	} {
		clone.Write(file, strings.Replace(code, c.old, c.fresh, 1))
		run := pretend("01", in(map[string]check.Finding{c.scenario + " 01": violation(c.checker, "it differs")}))
		run.change = change.Find(t.Context(), clone.Dir, "01")
		said := finish(run)
		assert.Equal(t, c.isBroken, strings.Contains(said, "has a bug"), said)
		assert.Equal(t, !c.isBroken, strings.Contains(said, "assume its old value"), said)
		assert.Equal(t, cmdline.ExitViolation, run.status())
	}
}

func TestAStoreThatIsOnlySlowIsNotCalledBroken(t *testing.T) {
	run := pretend("06", in(map[string]check.Finding{"power-loss 06": violation("liveness", "client 4 completed 0")}))
	run.change = changedSnapshots(t, "return")
	assert.False(t, slices.ContainsFunc(run.runs, run.isEnough), "a later scenario may show harm")
	said := finish(run)
	assert.Regexp(t, `(?s)‼ Step 06 keeps clients waiting.*client 4 completed 0`, said)
	assert.NotContains(t, said, "has a bug")
	assert.Equal(t, cmdline.ExitViolation, run.status())
}

func TestATranscriptThatDiffersIsNotCalledBroken(t *testing.T) {
	const dir = "steps/support/shell"
	files := slices.Sorted(maps.Keys(testdir.Files(t, root+"/"+dir+"/testdata")))
	name := path.Base(files[0])
	transcript := gotest.Failure{Dir: dir, Test: "TestTheShellAnswersAsWritten", Subtest: name, Message: "expected: a"}

	run := pretend("01", asPlanned)
	run.failures = []gotest.Failure{transcript}
	said := finish(run)
	assert.Contains(t, said, "‼ The output differs from a recorded transcript: "+dir+"/testdata/"+name+"\n")
	assert.True(t, strings.Contains(said, "  go test ./"+dir+" -run AsWritten -update\n\nFAIL "), said)
	assert.NotContains(t, said, "has a bug")
	assert.Equal(t, cmdline.ExitViolation, run.status())

	run = pretend("01", asPlanned)
	run.failures = []gotest.Failure{transcript, {Dir: dir, Test: "TestAnErrorIsOneLine"}}
	said = finish(run)
	assert.Contains(t, said, "‼ A Go test failed: "+dir+"/shell_test.go\n")
	assert.NotContains(t, said, "-update", "accepting the transcript would hide the other failure")
}

func TestAStoryThatShowedNoHarmEndsTheRunUnlessAScenarioShowsSome(t *testing.T) {
	run := pretend("05", asPlanned)
	run.stories = unplayable
	assert.True(t, strings.HasSuffix(finish(run), unplayable.Text+"\n"+noHarm+"\n\nFAIL step 05: "+unplayable.Failure+"\n"))
	assert.Equal(t, cmdline.ExitViolation, run.status())

	run = pretend("05", in(map[string]check.Finding{"disk-gone 05": badLeader}))
	run.stories = unplayable
	said := finish(run)
	assert.Contains(t, said, "Step 05 has a bug")
	assert.NotContains(t, said, unplayable.Text)
}
