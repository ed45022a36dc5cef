package tool

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/exercise"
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
		d.run("git", "branch", branches+h.id) // the desk has no step in which to plant the bug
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
