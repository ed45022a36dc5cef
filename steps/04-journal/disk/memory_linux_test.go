package disk_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"zeyrho/steps/04-journal/disk"
)

// overlaysVariable names the directory with the overlays. It is set when this test binary
// is run again with permission to mount.
const overlaysVariable = "ZEYRHO_TEST_OVERLAYS"

func TestAnOverlayIsWhereItsUpperLayerIs(t *testing.T) {
	if dir := os.Getenv(overlaysVariable); dir != "" {
		for _, upper := range []string{"disk", "memory"} {
			plain, err := disk.OpenDir(filepath.Join(dir, upper))
			require.NoError(t, err)
			overlay, err := disk.OpenDir(filepath.Join(dir, "over-"+upper))
			require.NoError(t, err)
			require.Equal(t, plain.Warning(), overlay.Warning(), upper)
		}
		return
	}
	const mount = `set -e
cd "$0"
mkdir disk memory lower over-disk over-memory
mount -t tmpfs none memory
for upper in disk memory; do
  mkdir $upper/files $upper/work
  mount -t overlay none -o lowerdir=lower,upperdir=$upper/files,workdir=$upper/work over-$upper
done
echo mounted
exec "$@"`
	dir := t.TempDir()
	c := exec.Command("unshare", "-rm", "sh", "-c", mount, dir, os.Args[0], "-test.run", t.Name())
	c.Env = append(os.Environ(), overlaysVariable+"="+dir)
	out, err := c.CombinedOutput()
	if !strings.HasPrefix(string(out), "mounted\n") {
		t.Skipf("needs a user namespace in which to mount: %v: %s", err, out)
	}
	require.NoError(t, err, "%s", out)
}

// readFromDisk returns how many bytes this process has read from disks.
func readFromDisk(t *testing.T) (n int) {
	t.Helper()
	b, err := os.ReadFile("/proc/self/io")
	if err != nil {
		t.Skip("needs a file system that counts reads:", err)
	}
	_, line, _ := strings.Cut(string(b), "\nread_bytes: ")
	_, err = fmt.Sscan(line, &n)
	require.NoError(t, err)
	return n
}

func TestRewriteMakesLinuxForgetWhatItHasInMemory(t *testing.T) {
	d, text := openDir(t), strings.Repeat("text", 1<<18)
	write(t, d, "x", text)
	f, err := d.Open("x")
	require.NoError(t, err)
	defer f.Close()
	readAfter := func(forget func() error) int {
		before := readFromDisk(t)
		require.NoError(t, forget())
		require.Equal(t, text, contents(t, f))
		return readFromDisk(t) - before
	}
	plain, err := os.Open(filepath.Join(d.String(), "x"))
	require.NoError(t, err)
	defer plain.Close()
	if readAfter(func() error { return unix.Fadvise(int(plain.Fd()), 0, 0, unix.FADV_DONTNEED) }) < len(text)/2 {
		t.Skip("needs a file system that reads from a disk, and counts it")
	}
	require.Greater(t, readAfter(func() error { return f.(disk.Rewriter).Rewrite(int64(len(text) - 1)) }), len(text)/2)
}
