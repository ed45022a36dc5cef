package tool

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/zoo"
)

func TestTheListOffersAFewHuntsFromEveryStep(t *testing.T) {
	steps := map[string]bool{}
	for _, h := range offered {
		_, err := exercise.Find(repository, h.id)
		require.NoError(t, err)
		step, _, _ := strings.Cut(h.id, ".")
		steps[step] = true
	}
	require.Len(t, steps, 8)

	d := newDesk(t)
	list := d.do("list")
	require.Regexp(t, `hunt-1\.17 .* easy\n`, list)
	require.NotContains(t, list, "1.11")
}

func TestAHuntBeginsWithTheSymptomThatTheListGaveIt(t *testing.T) {
	d := newDesk(t)
	d.run("git", "init", "-q", "-b", "main")
	d.commit()
	list := d.do("list")
	for _, h := range offered {
		// The desk has no step in which to plant the bug.
		d.run("sh", "-ec", `git branch "$0" "$(EMAIL=a@b git commit-tree -m "begun: $1" -m "from main at main" main^{tree})"`, branches+h.id, h.id)
		require.Contains(t, list, h.id+" "+h.symptom)
		said := d.do(h.id)
		require.Contains(t, said, h.id+" "+h.symptom)
		require.NotContains(t, said, "watch", "make watch refuses a hunt")
	}
}

func TestAHuntNamesTheStepThatHasItsBug(t *testing.T) {
	t.Chdir(repository)
	all, err := exercise.All(".")
	require.NoError(t, err)
	for _, e := range all {
		if e.Bug != nil {
			require.DirExists(t, stepOf(e.Bug), e.ID)
			require.Equal(t, 1, strings.Count(stepOf(e.Bug), "/"), e.ID)
			require.True(t, strings.HasPrefix(stepOf(e.Bug), workFolder(e)), "%s would count as solved at once", e.ID)
		}
	}
	e, err := exercise.Find(".", "hunt-7.20")
	require.NoError(t, err)
	require.Equal(t, "steps/05-replication", stepOf(e.Bug), "step 07 fails, but the bug is in code that it imports")
}

func TestAHarderHuntTakesLonger(t *testing.T) {
	of := func(id string) int { return minutes(exercise.Exercise{ID: id, Minutes: 20}) }
	require.Less(t, of("hunt-4.23"), of("hunt-4.19"))
	require.Less(t, of("hunt-4.19"), of("hunt-4.24"))
	require.Equal(t, 20, of("4.2"))
}

func TestALongRunIsCutToItsEndAndNamesOneSeed(t *testing.T) {
	const violation = "  invariant violated\n    recovery: n1 cannot start\n    from its disk\n"
	run := "\n$ judge run -seeds 1\nFault test of step 06, in the simulator, seed 1: The power fails (at n1): is it all there?\n" +
		strings.Repeat("    1.007s    early\n", 70) + strings.Repeat("    2.269s    late\n", 8) +
		"    2.358s    this is number 2. To shrink it: go run ./harness shrink -seed 2\n" +
		violation + "\n‼ FAILED in 0.2 s.\nTo rerun:  go run ./harness replay -seed 1\n"
	require.Equal(t, "The power fails (at n1): is it all there?\n\nThe last events:\n"+strings.Repeat("    2.269s    late\n", 8)+
		violation+"\nTo minimise this run:  go run ./harness shrink -seed 2\n", shortRun(run))
	require.Equal(t, "the store does not start\n", shortRun("the store does not start\n"))
}

func TestARepairThatBreaksATestIsExplainedLikeAnExercise(t *testing.T) {
	_, word := newCountingDesk(t)
	repaired := func() error { return testRepair(exercise.Exercise{}, []string{"./steps/01-a/greet"}) }
	word("return ``")
	require.ErrorContains(t, repaired(), "Word is silent.\nSay something.\n\nThe bug no longer reproduces")
	word("return hello")
	require.ErrorIs(t, repaired(), errBuild)
	word("return `hello`")
	require.NoError(t, repaired())
}

func TestTheLessonOfAHuntNamesItsFunctionAndWhatTheZooKnows(t *testing.T) {
	t.Chdir(repository)
	all, err := exercise.All(".")
	require.NoError(t, err)
	for _, e := range all {
		if e.Bug != nil {
			require.Regexp(t, `The bug was in \w+\.\w`, lesson(e), e.ID)
			require.Contains(t, lesson(e), e.Bug.Title)
			require.Contains(t, lesson(e), e.Bug.Wild)
		}
	}
}

func TestAHuntThatATestFindsShowsTheSymptomButNotThePlace(t *testing.T) {
	_, word := newCountingDesk(t)
	e := exercise.Exercise{ID: "1.1", Cell: zoo.Cell{World: zoo.GoTest, Scenario: "./steps/01-a/greet", Checker: "TestIsPolite"}}
	seek := func() (said string, err error) {
		out, createErr := os.Create(filepath.Join(t.TempDir(), "out"))
		require.NoError(t, createErr)
		defer out.Close()
		defer func(stdout *os.File) { os.Stdout = stdout }(os.Stdout)
		os.Stdout = out
		err = seekByTest(e)
		return contents(t, out.Name()), err
	}

	word("return ``")
	said, err := seek()
	require.ErrorContains(t, err, "Not solved yet: the test still fails")
	require.Contains(t, said, "Word is silent.")
	require.NotContains(t, said+err.Error(), "greet")

	word("return `hello`")
	_, err = seek()
	require.NoError(t, err)
}
