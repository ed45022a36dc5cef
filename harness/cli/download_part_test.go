package cli

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
)

func TestTheVerbsOfAPartSayWhatToTypeInstead(t *testing.T) {
	t.Setenv("MINE", filepath.Join(t.TempDir(), "nowhere"))
	advice := map[string]string{
		"judge-shard":          course.ListParts(),
		"run-shard":            course.ListParts(),
		"protocol shard":       course.ListParts(),
		"sim-shards":           "one group",
		"sim-two-phase-commit": "judge-two-phase-commit",
	}
	for _, name := range course.Parts() {
		advice["judge-"+name] = "judge-" + name + " MINE=../other"
		advice["judge-"+name+" RUN=true ONLY=99"] = "the tasks of " + name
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
