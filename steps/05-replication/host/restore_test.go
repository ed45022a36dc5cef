package host_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/store"
	"zeyrho/steps/05-replication/transport"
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

func TestAnEmptyNodeAdoptsARestoredHistoryOnlyFromItsPeers(t *testing.T) {
	h, _ := serve(t, "-id 4 -peer-listen 127.0.0.1:0 -peers 1=127.0.0.1:1")
	history := h.Transport.History

	require.ErrorContains(t, history.Admit(transport.Sender{Self: 1, Address: "127.0.0.1:2"}, "1-trial"), "-peers does not name it")
	require.ErrorContains(t, history.Admit(transport.Sender{Self: 2, Address: "127.0.0.1:3"}, "1-trial"), "-peers does not name it")
	require.NoError(t, history.Admit(transport.Sender{Self: 1, Address: "127.0.0.1:1"}, "1-ours"))
	require.NoError(t, history.Admit(transport.Sender{Self: 2, Address: "127.0.0.1:3"}, "1-ours"))
	require.Equal(t, "1-ours", history.History())
}
