package disk_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
)

// Some directories cannot be synced: /proc, for example, and perhaps a container's root. The test
// runs again in a namespace of its own, where it has mounted a volume in /proc.
func TestAVolumeNeedsNothingOfTheDirectoryThatItIsMountedOn(t *testing.T) {
	const variable, volume = "ZEYRHO_TEST_VOLUME", "/proc/fs"
	if os.Getenv(variable) != "" {
		above, err := os.Open("/proc")
		require.NoError(t, err)
		defer above.Close()
		if above.Sync() == nil {
			t.Skip("needs a file system that cannot be synced, and /proc can be")
		}
		_, err = disk.OpenDir(volume)
		require.NoError(t, err)
		return
	}
	c := exec.Command("unshare", "-rm", "sh", "-c", `mount -t tmpfs none "$0" && echo mounted && exec "$@"`, volume, os.Args[0], "-test.v", "-test.run", t.Name())
	c.Env = append(os.Environ(), variable+"=1")
	out, err := c.CombinedOutput()
	if !strings.HasPrefix(string(out), "mounted\n") {
		t.Skipf("needs a user namespace in which to make such a volume: %v: %s", err, out)
	}
	require.NoError(t, err, "%s", out)
	if strings.Contains(string(out), "--- SKIP") {
		t.Skipf("%s", out)
	}
}
