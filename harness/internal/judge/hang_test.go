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

func TestTeethADeadlockIsShownInEveryKindOfTest(t *testing.T) {
	skipIfShort(t, "a minute")
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join(repository(t), "solutions/from-scratch/07"))))
	file := filepath.Join(dir, "replication.go")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	text = regexp.MustCompile(`func \(n \*Node\) commit\(.*`).ReplaceAll(text, []byte("$0\nn.mu.Lock()"))
	require.NoError(t, os.WriteFile(file, text, 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module mine\n\ngo 1.26\n"), 0o644))
	runGo(t, dir, "build", "-buildvcs=false", "-o", "store", ".")

	for _, test := range []string{"hello", "rules", "crash-points", "leader-dies"} {
		t.Run(test, func(t *testing.T) {
			if test == "crash-points" {
				needSight(t, sight.Power)
			}
			status, said := try(t, "-step", "7", "-scenario", test, "--", filepath.Join(dir, "store"))
			assert.Equal(t, cmdline.ExitViolation, status, said)
			assert.Regexp(t, `hangs\. .* in \(\*Node\)\.commit: n\.mu\.Lock\(\) .* deadlock`, unwrapped(said))
		})
	}
}
