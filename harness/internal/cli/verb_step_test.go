package cli

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/check"
	"zeyrho/harness/report"
	"zeyrho/harness/scenario"
)

func stepSections(t *testing.T, step, seeds int) []section {
	t.Helper()
	sections, err := selection{size: scenario.Quick, seed: 1, seeds: seeds}.sections(step)
	require.NoError(t, err)
	return sections
}

// verdicts gives some places, such as "split 06", a verdict other than the planned one.
type verdicts map[string]check.Verdict

// pretend returns what the verb prints for a step, and its cells, without running anything.
func pretend(t *testing.T, step int, surprises verdicts) (string, []report.Cell) {
	var said strings.Builder
	var all []report.Cell
	for _, sec := range stepSections(t, step, 1) {
		var cells []report.Cell
		for _, j := range sec.jobs {
			f := check.Finding{Checker: j.cell.Checker, Verdict: check.Pass}
			if j.cell.Expect == scenario.Fails {
				f.Verdict = check.Violation
			}
			if v, ok := surprises[j.scenario.Name+" "+j.cell.Column]; ok {
				f.Verdict, f.Reason = v, "the checker's reason"
			}
			cells = append(cells, report.NewCell(j.scenario, j.cell, j.seed, []check.Finding{f}))
		}
		sec.write(&said, step, cells)
		all = append(all, cells...)
	}
	writeReasons(&said, all)
	return said.String(), all
}

func TestEachStepFirstShowsWhatItTurnedGreen(t *testing.T) {
	for step, want := range map[int]string{
		2: "contention many-processes",
		3: "client-paused",
		4: "lost-reply-and-kill kill-restart power-loss",
		5: "disk-gone",
		6: "months-of-writes many-keys late-joiner",
		7: "wrong-promotion follower-reads leader-dies leader-paused split",
		8: "multi-key",
	} {
		pattern := "^What step " + twoDigits(step) + " fixed:\n\n +" + twoDigits(step-1) + `\S+ +` + twoDigits(step) + ".*\n"
		for name := range strings.FieldsSeq(want) {
			pattern += name + " +✗ fails→" + twoDigits(step) + "( +✓ pass)+\n(    .*\n)*    .*\\?\n  ✗ .*\n(    .*\n)*"
		}
		said, _ := pretend(t, step, nil)
		assert.Regexp(t, pattern+"\n", said)
	}
}

func TestTheFirstStepShowsWhatItCanDo(t *testing.T) {
	said, _ := pretend(t, 1, nil)
	assert.Regexp(t, `(?s)^Step 01 is the first.*\nbaseline +✓ pass\n.*What still breaks.*\ncontention +✗ fails→02\n`, said)
}

func TestAStepRunsItsWholeColumnOnce(t *testing.T) {
	places := func(jobs []job, step int) (all []string) {
		for _, j := range jobs {
			if applies(j.cell) && scenario.StepOf(j.cell.Column) == twoDigits(step) {
				all = append(all, j.scenario.Name+" "+j.cell.Column+" "+j.cell.World)
			}
		}
		return all
	}
	for step := 1; step <= lastStep(); step++ {
		matrix := selection{size: scenario.Quick, seeds: 3, steps: twoDigits(step)}
		want, err := matrix.jobs()
		require.NoError(t, err)
		var got []job
		for _, sec := range stepSections(t, step, 3) {
			got = append(got, sec.jobs...)
		}
		assert.ElementsMatch(t, places(want, step), places(got, step))
	}
}

func TestTheRestIsOneLineAndEveryLineFits(t *testing.T) {
	said, _ := pretend(t, 7, nil)
	assert.Regexp(t, `(?s)What still breaks.*\nmulti-key .*Weaker variants.*\nplane-dies +✗ fails +✓ pass\n`, said)
	assert.Regexp(t, `\n✓ The other \d+ scenarios pass. To list them: go run ./harness list -steps 7\n\n$`, said)
	assert.NotContains(t, said, "reigns")

	for step := 1; step <= lastStep(); step++ {
		said, _ := pretend(t, step, nil)
		assert.NotContains(t, said, "stage", "a stage is what a reader builds")
		for line := range strings.SplitSeq(said, "\n") {
			assert.LessOrEqual(t, utf8.RuneCountInString(line), lineWidth, line)
		}
	}
}

func TestASurpriseIsShownExplainedAndNamed(t *testing.T) {
	said, cells := pretend(t, 7, verdicts{"split 06": check.Pass, "reigns 07-election": check.Violation, "overload 07-election": check.Inconclusive})
	assert.Regexp(t, `\nsplit +⚠ LOST TEETH +✓ pass +✓ pass\n    A network.*\n.*\?\n\n`, said, "nothing broke, so no reason is given")
	assert.Regexp(t, `(?s)2 did not pass:.*\noverload +\? UNDECIDED\n.*\nreigns +‼ FAILED\n    Leaders are killed`, said)
	assert.NotContains(t, said, "✓ The other")
	assert.Contains(t, said, "the checker's reason\n      again: go run ./harness replay -scenario reigns -steps 7-election")

	var named strings.Builder
	nameSurprises(&named, slices.Concat(cells, cells)) // as with two seeds
	assert.Equal(t, "scenario split on 06-catchup: ⚠ LOST TEETH\n"+
		"scenario overload on 07-election: ? UNDECIDED\n"+
		"scenario reigns on 07-election: ‼ FAILED\n", named.String())
}

func TestOneBadSeedSpoilsACell(t *testing.T) {
	good := report.Cell{Scenario: "s", Column: "04", Expected: "pass", Verdict: "pass", OK: true}
	bad := report.Cell{Scenario: "s", Column: "04", Expected: "pass", Verdict: "violation"}
	assert.Equal(t, bad, worstAt([]report.Cell{good, bad, good}, "s", "04"))
}
