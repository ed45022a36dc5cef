package host_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/store"
)

func TestACopyStartsOnlyAfterTheCommandRestore(t *testing.T) {
	p := programOf(func(h *host.Host) error {
		n, err := store.Open(store.Config{Self: h.Flags.ID}, h.World, h.World.Disk)
		if err == nil {
			host.Serve(h, n)
		}
		return err
	})
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../origin/testdata/second-history")))
	_, err := labtest.Open(t, p, "-dir "+dir)
	require.ErrorContains(t, err, `restore DIR..."`)

	missing := filepath.Join(dir, "missing")
	require.Equal(t, 2, p.Run([]string{"restore"}))
	require.Equal(t, 2, p.Run([]string{"restore", "-token", "", dir}), "as from a shell variable that is not set")
	require.Equal(t, 2, p.Run([]string{"restore", dir, "-force"}))
	require.Equal(t, 1, p.Run([]string{"restore", dir, missing}))
	require.NoDirExists(t, missing)
	require.Equal(t, 0, p.Run([]string{"restore", "-token", "fixture", dir, dir + "/"}))

	o, err := labtest.Open(t, p, "-dir "+dir)
	require.NoError(t, err)
	status := labtest.Status(t, o)
	require.Regexp(t, `^2-[0-9a-f]{12}$`, status["history"])
	require.Equal(t, "2000000.n1", status["epoch"])
	require.Equal(t, true, status["torn"])
	require.Len(t, status["replacements"], 1)
	require.Equal(t, 1, p.Run([]string{"restore", "-force", dir}), "its node is running")
}

func TestANodeWithADamagedLogIsToldToStartEmpty(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../origin/testdata/second-history")))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "00000000000000000001.journal"), make([]byte, 100), 0o600))
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)

	_, err = store.Open(store.Config{Self: 1}, node.NewLoop(), d)
	require.ErrorIs(t, err, journal.ErrDamaged)
	require.ErrorContains(t, err, "Nothing has been changed. "+node.DamageAdvice)
	require.NotContains(t, err.Error(), "Restore the directory")
}
