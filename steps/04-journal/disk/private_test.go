//go:build unix

package disk_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
)

func TestOnlyTheUserCanReadWhatADirCreates(t *testing.T) {
	given := t.TempDir()
	require.NoError(t, os.Chmod(given, 0o755))
	_, err := disk.OpenDir(given)
	require.NoError(t, err)

	d, err := disk.OpenDir(filepath.Join(given, "a", "b"))
	require.NoError(t, err)
	lock, err := d.Lock()
	require.NoError(t, err)
	defer lock.Close()
	f, err := d.Create("journal")
	require.NoError(t, err)
	defer f.Close()

	for name, mode := range map[string]os.FileMode{".": 0o755, "a": 0o700, "a/b": 0o700, "a/b/lock": 0o600, "a/b/journal": 0o600} {
		info, err := os.Stat(filepath.Join(given, name))
		require.NoError(t, err)
		require.Equal(t, mode, info.Mode().Perm(), name)
	}
}

func TestADirRefusesWhatAnotherUserPutIntoTmp(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs a second user, and only root can give a file away")
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.Chmod(".", os.ModeSticky|0o777))
	require.NoError(t, os.Mkdir("theirs", 0o777))
	require.NoError(t, os.WriteFile("journal", nil, 0o666))
	require.NoError(t, os.Chown("theirs", 65534, 65534))
	require.NoError(t, os.Chown("journal", 65534, 65534))

	_, err := disk.OpenDir("theirs/seats")
	require.ErrorContains(t, err, "belongs to another user")
	require.NoDirExists(t, "theirs/seats")

	tmp, err := disk.OpenDir(".")
	require.NoError(t, err)
	_, err = tmp.Open("journal")
	require.ErrorContains(t, err, "belongs to another user")
}
