package layout_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/selftest/layout"
	"zeyrho/harness/util/testdir"
)

// The table in the harness's README says what each wing may import. This tries every pair of wings against it.
func TestAWingMayImportWhatTheReadmeSays(t *testing.T) {
	var wings []string
	allowed := map[string][]string{}
	for line := range strings.Lines(testdir.Text(t, root+"/harness/README.md")) {
		if rest, ok := strings.CutPrefix(line, "| [`"); ok {
			wing, _, _ := strings.Cut(rest, "`")
			cells := strings.Split(line, "|")
			wings = append(wings, wing)
			allowed[wing] = strings.Split(strings.TrimSpace(cells[len(cells)-2]), ", ")
		}
	}
	require.Len(t, wings, 10)

	for i, from := range wings {
		if slices.Equal(allowed[from], []string{"all below"}) {
			allowed[from] = wings[i+1:]
		}
		for _, to := range wings {
			text := `package a; import _ "zeyrho/harness/` + to + `/b"`
			found := layout.Wings(read(t, map[string]string{"harness/" + from + "/a/a.go": text}))
			assert.Equal(t, from == to || slices.Contains(allowed[from], to), len(found) == 0, "%s imports %s: %v", from, to, found)
			assert.Empty(t, layout.Wings(read(t, map[string]string{"harness/" + from + "/a/a_test.go": text})), "a test may")
		}
	}
}

func TestEveryWingHasAReadme(t *testing.T) {
	for _, f := range repository(t).Go {
		if parts := strings.Split(f.Path, "/"); parts[0] == "harness" && len(parts) > 2 {
			require.FileExists(t, root+"/harness/"+parts[1]+"/README.md")
		}
	}
}

func TestTheJudgeReachesNoLaterStepThroughAnotherWing(t *testing.T) {
	files := map[string]string{
		"harness/judge/a.go":      `package judge; import _ "zeyrho/harness/rig/b"`,
		"harness/rig/b/b.go":      `package b; import _ "zeyrho/steps/04-journal/disk"`,
		"harness/rig/b/b_test.go": `package b; import _ "zeyrho/steps/05-replication/node"`,
		"harness/rig/unused/c.go": `package unused; import _ "zeyrho/steps/05-replication/node"`,
	}
	assert.Empty(t, layout.Wings(read(t, files)))

	files["harness/rig/b/b.go"] = `package b; import _ "zeyrho/steps/05-replication/node"`
	found := layout.Wings(read(t, files))
	require.Len(t, found, 1)
	assert.Contains(t, found[0], "harness/judge → harness/rig/b → steps/05-replication/node")
}
