package judge

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/mistakes"
)

// forEachDesign runs a subtest for each design, with a folder that holds it.
func forEachDesign(t *testing.T, test func(t *testing.T, dir, base string)) {
	names, err := mistakes.Designs(repository(t))
	require.NoError(t, err)
	require.NotEmpty(t, names)
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			base, err := mistakes.WriteDesign(repository(t), dir, name)
			require.NoError(t, err)
			test(t, dir, base)
		})
	}
}

func TestEveryDesignFitsItsStore(t *testing.T) {
	t.Parallel()
	forEachDesign(t, func(t *testing.T, dir, _ string) { require.FileExists(t, filepath.Join(dir, "go.mod")) })
}

func TestRightRaftsOfOtherDesignsPass(t *testing.T) {
	skipIfShort(t, "a minute for each design")
	forEachDesign(t, func(t *testing.T, dir, base string) {
		command := []string{filepath.Join(dir, "store")}
		switch base {
		case "python":
			command = []string{"python3", filepath.Join(dir, "main.py")}
		case "javascript":
			command = []string{"node", filepath.Join(dir, "main.js")}
		default:
			runGo(t, dir, "build", "-buildvcs=false", "-o", command[0])
		}
		if _, err := exec.LookPath(command[0]); err != nil {
			t.Skip("needs ", command[0])
		}
		status, said := try(t, append([]string{"-step", "8", "--"}, command...)...)
		require.Equal(t, cmdline.ExitOK, status, "%s", said)
	})
}
