//go:build linux

package disk_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
)

const nobody = 65534

// startAsNobody does what a store does when it starts in path, without root's privileges.
func startAsNobody(t *testing.T, path string) error {
	require.NoError(t, syscall.Seteuid(nobody))
	defer func() { require.NoError(t, syscall.Seteuid(0)) }()

	d, err := disk.OpenDir(path)
	if err != nil {
		return err
	}
	lock, err := d.Lock()
	if err != nil {
		return err
	}
	defer lock.Close()
	f, err := d.Open("journal")
	if err != nil {
		return err
	}
	return f.Close()
}

func TestAfterAStartAsRootTheErrorNamesTheFileItsOwnerAndTheFix(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs a second user, and only root can give a file away")
	}
	top, err := os.MkdirTemp("/tmp", "denied") // the user "nobody" may be unable to enter t.TempDir
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(top) })
	require.NoError(t, os.Chmod(top, 0o755))

	home := filepath.Join(top, "home")
	data := filepath.Join(home, "state", "data")
	require.NoError(t, os.MkdirAll(data, 0o700))
	require.NoError(t, os.WriteFile(data+"/lock", nil, 0o600))
	require.NoError(t, os.WriteFile(data+"/journal", nil, 0o600))
	require.NoError(t, os.Chown(home, nobody, nobody))

	for _, c := range []struct{ roots, fix string }{
		{home + "/state", home + "/state"},
		{data, data},
		{data + "/lock", data},
		{data + "/journal", data},
	} {
		err := startAsNobody(t, data)
		require.ErrorIs(t, err, fs.ErrPermission)
		assert.ErrorContains(t, err, c.roots+" belongs to root")
		assert.ErrorContains(t, err, "sudo chown -R 65534 '"+c.fix+"'")
		require.NoError(t, os.Chown(c.roots, nobody, nobody))
	}
	require.NoError(t, startAsNobody(t, data))

	err = startAsNobody(t, filepath.Join(top, "new"))
	require.ErrorContains(t, err, top+" belongs to root")
	assert.NotContains(t, err.Error(), "chown", "a directory of the system is not the user's to take")

	require.NoError(t, os.Chmod(data+"/journal", 0o400))
	err = startAsNobody(t, data)
	require.ErrorIs(t, err, fs.ErrPermission)
	assert.NotContains(t, err.Error(), "belongs to", "the user's own file")
}

func TestTheErrorForAReadOnlyDirectorySaysHowToMakeItWritable(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs a second user, because root may write to any file")
	}
	data, err := os.MkdirTemp("/tmp", "denied")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(data) })
	require.NoError(t, os.Chown(data, nobody, nobody))
	require.NoError(t, os.Chmod(data, 0o500))

	err = startAsNobody(t, data)
	require.ErrorIs(t, err, fs.ErrPermission)
	assert.ErrorContains(t, err, data+" is read-only")
	assert.ErrorContains(t, err, "chmod -R u+rwX '"+data+"'")
}
