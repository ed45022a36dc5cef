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
