package judge

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig/cmdline"
)

// buildWithSlip builds the solution of stage 07 with a change to one file, and returns the program.
func buildWithSlip(t *testing.T, name, pattern, replacement string) string {
	return buildStageWithSlip(t, "07", name, pattern, replacement)
}

func buildStageWithSlip(t *testing.T, stage, name, pattern, replacement string) string {
	source, err := mistakes.Load(repository(t), stage)
	require.NoError(t, err)
	require.Regexp(t, pattern, source[name])
	source[name] = regexp.MustCompile(pattern).ReplaceAllString(source[name], replacement)
	dir := t.TempDir()
	require.NoError(t, source.Write(dir))
	require.NoError(t, mistakes.Compile(dir, "store"))
	return filepath.Join(dir, "store")
}

func TestTeethAStalledStartIsShownWithItsFrames(t *testing.T) {
	skipUnlessFull(t, "a minute")
	needSyncMethod(t, syncprobe.Power)
	for test, c := range map[string]struct{ file, pattern, replacement, want string }{
		"hello":       {"main.go", `go (n.runElectionTimer)`, "$1", `hangs before it listens.* in \(\*Node\)\.runElectionTimer`},
		"rules":       {"http.go", `env\("PORT"\)`, `env("PEER_PORT")`, `listens on its PEER_PORT.* in serve`},
		"crash-point": {"wal.go", `data = data\[:whole\]`, "for whole < len(data) { <-make(chan int) }", `hangs before it listens.* the power failed .* in OpenLog`},
	} {
		t.Run(test, func(t *testing.T) {
			said := requireStatus(t, cmdline.ExitViolation, "-stage", "7", "-scenario", test, "--", buildWithSlip(t, c.file, c.pattern, c.replacement))
			assert.Regexp(t, c.want, unwrapped(said))
		})
	}
}

func TestTeethADeadlockIsShownInEveryKindOfTest(t *testing.T) {
	skipUnlessFull(t, "a minute")
	store := buildWithSlip(t, "replication.go", `func \(n \*Node\) commit\(.*`, "$0\nn.mu.Lock()")

	for _, test := range []string{"hello", "rules", "crash-points", "leader-dies"} {
		t.Run(test, func(t *testing.T) {
			if test == "crash-points" {
				needSyncMethod(t, syncprobe.Power)
			}
			said := requireStatus(t, cmdline.ExitViolation, "-stage", "7", "-scenario", test, "--", store)
			assert.Regexp(t, `hangs\. .* in \(\*Node\)\.commit: n\.mu\.Lock\(\) .* deadlock`, unwrapped(said))
		})
	}
}
