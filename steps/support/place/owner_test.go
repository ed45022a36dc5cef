//go:build unix

package place_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/support/place"
)

// giveAway creates a directory that belongs to another user.
func giveAway(t *testing.T, path string) {
	if os.Geteuid() != 0 {
		t.Skip("needs a second user, and only root can give a directory away")
	}
	require.NoError(t, os.Mkdir(path, 0o777))
	require.NoError(t, os.Chown(path, 65534, 65534))
}

func TestAnotherUsersOldPlaceIsNotAdopted(t *testing.T) {
	state, temporary := t.TempDir(), t.TempDir()
	t.Setenv("XDG_STATE_HOME", state)
	t.Setenv("TMPDIR", temporary)
	giveAway(t, place.Temporary("04", ""))

	path, _ := place.Default("04", "")
	require.Equal(t, filepath.Join(state, "zeyrho", "04"), path)

	t.Setenv("XDG_STATE_HOME", os.DevNull)
	path, _ = place.Default("04", "")
	require.ErrorContains(t, place.CheckOwner(path), "belongs to another user", "without a home")
}

func TestANameThatAnotherUserTookInASharedDirectoryIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.MkdirAll("tmp/mine", 0o700))
	require.NoError(t, os.Chmod("tmp", os.ModeSticky|0o777))
	giveAway(t, "tmp/theirs")
	giveAway(t, "volume")
	require.NoError(t, os.Mkdir("tmp/theirs/mine", 0o700))
	require.NoError(t, os.Symlink("tmp/theirs/mine", "my-link"))
	require.NoError(t, os.Symlink("mine", "tmp/their-link"))
	require.NoError(t, os.Lchown("tmp/their-link", 65534, 65534))

	for _, path := range []string{"tmp", "tmp/new", "tmp/mine/new", "volume", "volume/new"} {
		require.NoError(t, place.CheckOwner(path))
	}
	for _, path := range []string{"tmp/theirs", "tmp/theirs/new/new", "tmp/theirs/mine", "my-link/new", "tmp/their-link"} {
		require.ErrorContains(t, place.CheckOwner(path), "belongs to another user (uid 65534)", path)
	}
}
