package cmdline_test

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cmdline"
)

func TestOutputAvoidsWhatARunAsRootHasLeft(t *testing.T) {
	for name, left := range map[string]string{"runs": "runs/yours-hello-1.jsonl", "yours": "yours/1/.lock"} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			left = filepath.Join(".build", left)
			require.NoError(t, os.MkdirAll(filepath.Dir(left), 0o755))
			require.NoError(t, os.WriteFile(left, nil, 0o644))
			for path := left; path != "."; path = filepath.Dir(path) {
				require.NoError(t, os.Chmod(path, 0o777))
			}
			if os.Getuid() == 0 { // root may write anything, but access(2) asks about the real user
				const nobody = 65534
				require.NoError(t, os.Chmod(".", 0o777))
				if err := syscall.Setreuid(nobody, 0); err != nil {
					t.Skip("needs a second user:", err)
				}
				defer syscall.Setreuid(0, 0)
			}
			assert.Equal(t, filepath.Join(".build", name), cmdline.Output(name))
			require.NoError(t, os.Chmod(left, 0o444))
			assert.Contains(t, cmdline.Output(name), filepath.Join("zeyrho", "output", name))
		})
	}
}
