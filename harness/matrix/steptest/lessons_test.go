package steptest

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/zoo"
)

// bugOf returns the bug of a lesson.
func bugOf(t *testing.T, l lesson) zoo.Bug {
	all, err := zoo.Bugs()
	require.NoError(t, err)
	i := slices.IndexFunc(all, func(b zoo.Bug) bool { return b.ID == l.bug })
	require.NotEqual(t, -1, i, "the zoo has no bug %q for the lesson %s", l.bug, l.scenario)
	return all[i]
}

func TestALessonsBugChangesItsFunctionAndNoOther(t *testing.T) {
	for _, step := range steps() {
		for _, l := range lessons[step] {
			var changed []string
			for _, e := range bugOf(t, l).Edits {
				if e.Old != "" { // otherwise it adds a file
					changed = append(changed, e.In)
				}
			}
			assert.Equal(t, []string{l.function}, slices.Compact(changed), "bug %s", l.bug)
		}
	}
}

// make mutants runs more seeds than make step-N, and may name another scenario for a bug.
func TestALessonsBugTurnsItsCellRedInTheQuickRun(t *testing.T) {
	if !slow.Full() {
		t.Skip("builds every step: FULL=1")
	}
	runner := withLessonsBugs(t)
	for _, step := range steps() {
		shown, _ := (&tester{step: step, flags: batch.Flags{Seed: 1, Seeds: 1}}).jobs()
		for _, l := range lessons[step] {
			t.Run(step+"/"+l.scenario, func(t *testing.T) {
				i := slices.IndexFunc(shown, func(j batch.Job) bool { // a lesson of step 07 is about its election
					return j.Scenario == l.scenario && feature.Step(j.Cell.Column) == step && !feature.ControlPlane.In(j.Cell.Column)
				})
				require.NotEqual(t, -1, i)

				run := func() check.Finding {
					out := runner.With(zoo.Variable+"="+l.bug).Execute(t.Context(), l.scenario, shown[i].Cell, shown[i].Seed)
					return check.All(out.Findings)
				}
				found := run()
				if found.Verdict == check.Inconclusive { // make step-N tries such a cell once more, too
					found = run()
				}
				require.Equal(t, check.Violation, found.Verdict, "with bug %s: %s", l.bug, found.Reason)
				t.Logf("%s: %s", found.Checker, found.Reason)
			})
		}
	}
}

// withLessonsBugs builds the steps with the bugs of all lessons.
func withLessonsBugs(t *testing.T) (runner *matrix.Runner) {
	var bugs []zoo.Bug
	for _, step := range steps() {
		for _, l := range lessons[step] {
			bugs = append(bugs, bugOf(t, l))
		}
	}
	stale, err := zoo.Build(bugs, func(overlay func(root, dir string) (string, error)) (err error) {
		runner, err = matrix.NewRunner(t.Context(), matrix.Options{Size: rig.Quick, Overlay: overlay})
		return err
	})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, runner.Close()) })
	require.Empty(t, stale)
	return runner
}
