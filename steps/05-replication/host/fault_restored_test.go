package host_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/store"
)

func TestACopyThatCannotRecordItsTakeoverDoesNotStart(t *testing.T) {
	open := func(h *host.Host) error {
		n, err := store.Open(store.Config{Self: h.Flags.ID}, h.World, h.World.Disk)
		if err == nil {
			host.Serve(h, n)
		}
		return err
	}
	startAndStop := func(dir string) (err error) {
		t.Run(filepath.Base(dir), func(t *testing.T) { _, err = labtest.Open(t, programOf(open), "-id 1 -dir "+dir) })
		return err
	}
	parent := t.TempDir()
	original, copied := filepath.Join(parent, "original"), filepath.Join(parent, "copy")
	require.NoError(t, startAndStop(original))
	require.NoError(t, os.CopyFS(copied, os.DirFS(original)))

	obstacle := filepath.Join(parent, ".original.successor")
	require.NoError(t, os.MkdirAll(filepath.Join(obstacle, "in the way"), 0o700)) // root would ignore a mode
	for range 2 {                                                                 // a refused start must not turn the copy into an original
		require.ErrorContains(t, startAndStop(copied), "cannot record that it takes over from")
	}

	require.NoError(t, os.RemoveAll(obstacle))
	require.NoError(t, startAndStop(copied))
	require.FileExists(t, obstacle)
}
