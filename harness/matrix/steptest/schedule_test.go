package steptest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/player/gotest"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
)

func TestTheLessonsAreTheSameInWhateverOrderTheirRunsEnd(t *testing.T) {
	run := pretend("07", asPlanned)
	shown, rest := run.jobs()
	lessons := lessonRuns{runs: make([]batch.Run, len(shown)), missing: len(shown)}
	var completedBy []int
	for i, r := range slices.Backward(run.runs) {
		if lessons.add(i, r) {
			completedBy = append(completedBy, i)
		}
	}
	require.NotEmpty(t, rest)
	assert.Equal(t, []int{0}, completedBy)
	assert.True(t, strings.HasPrefix(fmt.Sprint(run.out), run.lessonsIn(lessons.runs)+"\nExpected failures"), run.out)
}

func TestALessonWaitsForTheRepeatOfAnUndecidedRun(t *testing.T) {
	undecided := rig.Outcome{Findings: []check.Finding{{Checker: "gap", Verdict: check.Inconclusive}}}
	shown, _ := pretend("01", asPlanned).jobs()
	lessons := lessonRuns{runs: make([]batch.Run, 1), missing: 1}
	assert.False(t, lessons.add(0, batch.Judged(shown[0], undecided)))
	assert.Equal(t, 1, lessons.missing)
}

func TestAGoTestThatHangsIsToldBeforeWhatTheScenariosHaveFound(t *testing.T) {
	run := pretend("06", in(map[string]check.Finding{"power-loss 06": badLeader}))
	run.addGoTests(gotest.Outcome{Hung: true, Failures: []gotest.Failure{{Dir: "steps/kv", Test: "TestIt"}}}, "")
	assert.Regexp(t, `(?s)"leaders have everything" violated in 1 scenario\n.*‼ A Go test hangs: steps/kv\n`, finish(run))
}
