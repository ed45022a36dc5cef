package judge

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/sight"
)

// buildWithSlip builds the solution of stage 07 with a change to one file, and returns the program.
func buildWithSlip(t *testing.T, name, pattern, replacement string) string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join(repository(t), "solutions/from-scratch/07"))))
	file := filepath.Join(dir, name)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	text = regexp.MustCompile(pattern).ReplaceAll(text, []byte(replacement))
	require.NoError(t, os.WriteFile(file, text, 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module mine\n\ngo 1.26\n"), 0o644))
	runGo(t, dir, "build", "-buildvcs=false", "-o", "store", ".")
	return filepath.Join(dir, "store")
}

func TestTeethAStalledStartIsShownWithItsFrames(t *testing.T) {
	skipIfShort(t, "a minute")
	needSight(t, sight.Power)
	for test, c := range map[string]struct{ file, pattern, replacement, want string }{
		"hello":       {"main.go", `go (n.runElectionTimer)`, "$1", `hangs before it listens.* in \(\*Node\)\.runElectionTimer`},
		"rules":       {"http.go", `env\("PORT"\)`, `env("PEER_PORT")`, `listens on its PEER_PORT.* in serve`},
		"crash-point": {"wal.go", `data = data\[:whole\]`, "for whole < len(data) { <-make(chan int) }", `hangs before it listens.* the power failed .* in OpenLog`},
	} {
		t.Run(test, func(t *testing.T) {
			status, said := try(t, "-step", "7", "-scenario", test, "--", buildWithSlip(t, c.file, c.pattern, c.replacement))
			assert.Equal(t, cmdline.ExitViolation, status, said)
			assert.Regexp(t, c.want, unwrapped(said))
		})
	}
}

func TestTeethADeadlockIsShownInEveryKindOfTest(t *testing.T) {
	skipIfShort(t, "a minute")
	store := buildWithSlip(t, "replication.go", `func \(n \*Node\) commit\(.*`, "$0\nn.mu.Lock()")

	for _, test := range []string{"hello", "rules", "crash-points", "leader-dies"} {
		t.Run(test, func(t *testing.T) {
			if test == "crash-points" {
				needSight(t, sight.Power)
			}
			status, said := try(t, "-step", "7", "-scenario", test, "--", store)
			assert.Equal(t, cmdline.ExitViolation, status, said)
			assert.Regexp(t, `hangs\. .* in \(\*Node\)\.commit: n\.mu\.Lock\(\) .* deadlock`, unwrapped(said))
		})
	}
}
