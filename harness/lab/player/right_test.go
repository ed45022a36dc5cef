package player_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/lab/player"
	"zeyrho/harness/zoo"
)

// rulesLeftOut names the stories whose rules a right election does without, on purpose.
var rulesLeftOut = map[string][]string{
	"no-pre-vote.diff": {"pre-vote", "late-answer"},
	"paper.go":         {"pre-vote", "late-answer", "bad-link", "check-quorum"},
}

func TestTheStoriesAcceptOtherElections(t *testing.T) {
	const answers = "solutions/07-failover/9-election"
	whole, err := exercise.Whole(root)
	require.NoError(t, err)
	whole = slices.DeleteFunc(whole, func(answer zoo.Bug) bool { return filepath.Dir(answer.File) != answers })
	require.NotEmpty(t, whole)
	for _, answer := range whole {
		checkElections(t, answer)
	}

	files, _ := filepath.Glob(filepath.Join(root, answers, "right/*.diff")) // the pattern is valid
	require.NotEmpty(t, files)
	edits := make([]zoo.Bug, len(files))
	for i, file := range files {
		edits[i], err = zoo.Read(file)
		require.NoError(t, err)
	}
	checkElections(t, edits...)
}

// checkElections builds one program with all the answers, and plays step 07's stories on each.
func checkElections(t *testing.T, answers ...zoo.Bug) {
	top, err := filepath.Abs(root)
	require.NoError(t, err)
	overlay, stale, err := zoo.Plant(top, t.TempDir(), answers)
	require.NoError(t, err)
	require.Empty(t, stale)
	p, err := player.Build(t.Context(), top, "07", filepath.Join(t.TempDir(), "stories"), "-overlay="+overlay)
	require.NoError(t, err)

	for _, answer := range answers {
		name := filepath.Base(answer.File)
		p.Env = []string{zoo.Variable + "=" + answer.ID}
		runs, err := p.Play(t.Context(), "")
		require.NoError(t, err)
		for _, story := range runs {
			lacksRule := slices.Contains(rulesLeftOut[name], story.Name)
			assert.Equal(t, lacksRule, story.Failed(), "%s, in the story %s:\n%s", name, story.Name, story.Tell())
		}
	}
}
