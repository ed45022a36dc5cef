package disk_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
)

// Some directories cannot be synced: /proc, for example, and perhaps a container's root. The test
// runs again in a namespace of its own, where it has mounted a volume in /proc.
func TestAVolumeNeedsNothingOfTheDirectoryThatItIsMountedOn(t *testing.T) {
	const variable, volume = "ZEYRHO_TEST_VOLUME", "/proc/fs"
	if os.Getenv(variable) != "" {
		skipIfProcCanBeSynced(t)
		_, err := disk.OpenDir(volume)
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

// A test cannot cut the power to see whether fsync was called. But Linux refuses to sync a pipe or
// /proc, so getting that error proves that the call reached the kernel.
func TestASyncReachesTheKernel(t *testing.T) {
	path := t.TempDir()
	require.NoError(t, syscall.Mkfifo(filepath.Join(path, "pipe"), 0o600))
	require.NoError(t, os.Symlink("/proc", filepath.Join(path, "proc")))
	skipIfProcCanBeSynced(t)

	d, err := disk.OpenDir(path)
	require.NoError(t, err)
	f, err := d.Open("pipe")
	require.NoError(t, err)
	defer f.Close()
	require.ErrorIs(t, f.Sync(), syscall.EINVAL, "a file's Sync must call fsync")

	d, err = disk.OpenDir(filepath.Join(path, "proc"))
	require.NoError(t, err)
	require.ErrorIs(t, d.SyncDir(), syscall.EINVAL, "SyncDir must call fsync")
}

func skipIfProcCanBeSynced(t *testing.T) {
	t.Helper()
	proc, err := os.Open("/proc")
	require.NoError(t, err)
	defer proc.Close()
	if proc.Sync() == nil {
		t.Skip("needs a file system that cannot be synced, and /proc can be")
	}
}
