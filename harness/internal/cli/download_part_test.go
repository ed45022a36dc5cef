package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/judge/challenge"
	"zeyrho/harness/internal/judge/part"
)

// inAStore makes the current folder one that has a start.sh.
func inAStore(t *testing.T) {
	t.Setenv("MINE", "")
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile(startScript, nil, 0o644))
}

func TestJudgingAPartTakesItsPieces(t *testing.T) {
	inAStore(t)
	for _, name := range part.Names() {
		for _, pieces := range []string{"3", "1-6"} {
			flags, err := tryFlags(name, []string{"ONLY=" + pieces})
			require.NoError(t, err)
			assert.Equal(t, "-part "+name+" -scenario "+pieces+" -- sh start.sh", strings.Join(flags, " "))
		}
	}
	flags, err := tryFlags(challenge.TwoPhaseCommit, nil)
	require.NoError(t, err)
	assert.Equal(t, "-challenge two-phase-commit -- sh start.sh", strings.Join(flags, " "))
}

func TestRunningAPartTakesMakesVariables(t *testing.T) {
	inAStore(t)
	t.Setenv("PORT", "1") // as with make, only a typed PORT counts
	for _, name := range part.Names() {
		for args, want := range map[string]string{
			"":                     "-- sh start.sh",
			"PORT=8070 MINE=.":     "-port 8070 -in . -- sh start.sh",
			"RUN=./store MINE=../": "-in ../ -- ./store",
		} {
			flags, err := launchFlags(name, strings.Fields(args))
			require.NoError(t, err)
			assert.Equal(t, "-part "+name+" "+want, strings.Join(flags, " "))
		}
	}
}

func TestTheVerbsOfAPartSayWhatToTypeInstead(t *testing.T) {
	t.Setenv("MINE", filepath.Join(t.TempDir(), "nowhere"))
	advice := map[string]string{
		"judge-shard":          part.List(),
		"run-shard":            part.List(),
		"protocol shard":       part.List(),
		"sim-shards":           "one group",
		"sim-two-phase-commit": "judge-two-phase-commit",
	}
	for _, name := range part.Names() {
		advice["judge-"+name] = "judge-" + name + " MINE=../other"
		advice["judge-"+name+" RUN=true ONLY=99"] = "the pieces of " + name
		advice["run-"+name] = "run-" + name + " MINE=../other"
		advice["run-"+name+" ONLY=1"] = "PORT=…"
		advice["run-"+name+" RUN=true PORT=80"] = "from 1024"
		advice["fresh-"+name] = "run-" + name
	}
	for line, want := range advice {
		var d Download
		args, verbs := strings.Fields(line), d.verbs()
		if v, ok := d.makeVerb(args); ok {
			verbs = append(verbs, v)
		}
		i := slices.IndexFunc(verbs, func(v verb) bool { return v.name == args[0] })
		require.NotEqual(t, -1, i, line)
		_, err := verbs[i].run(t.Context(), args[1:])
		assert.ErrorContains(t, err, want, line)
	}
}
