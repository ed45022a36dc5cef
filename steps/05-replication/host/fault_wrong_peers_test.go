package host_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
)

const (
	peers      = "-peers 2=127.0.0.1:2,10=127.0.0.1:10"
	movedPeers = "-peers 10=127.0.0.1:11,2=127.0.0.1:3"
	otherPeers = "-peers 2=127.0.0.1:2,3=127.0.0.1:3"
)

// startAndStop runs node 1 on dir for a turn. As in step 06, the flags may begin with -join.
func startAndStop(t *testing.T, dir, flags string) (err error) {
	flags, joins := strings.CutPrefix(flags, "-join")
	t.Run(flags, func(t *testing.T) { // the node is closed at the end of this function
		o, failed := labtest.Open(t, programOf(func(h *host.Host) error {
			n, err := store.Open(store.Config{Self: 1, Replication: replication.Config{New: h.Flags.Settings()}}, h.World, h.World.Disk)
			require.NoError(t, err)
			if err := h.KeepVoters(n.Replica, joins); err != nil {
				return errors.Join(err, n.Close())
			}
			if joins {
				n.Replication.StepDown()
			}
			host.Serve(h, n)
			return nil
		}), "-dir "+dir+" "+flags)
		if err = failed; err == nil {
			o.Status()
		}
	})
	return err
}

func TestANodeRemembersItsVoters(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, startAndStop(t, dir, otherPeers))
	require.NoError(t, startAndStop(t, dir, "-new "+peers), "without a log, a mistake can be corrected")
	require.NoError(t, startAndStop(t, dir, movedPeers))

	require.ErrorContains(t, startAndStop(t, dir, ""), `names the nodes "n1 n2 n10", but -id and -peers name "n1"`)
	require.ErrorContains(t, startAndStop(t, dir, otherPeers), `name "n1 n2 n3"`)
	require.ErrorContains(t, startAndStop(t, dir, "-join"), `name "n1"`, "it still leads")

	require.NoError(t, startAndStop(t, dir, "-join "+peers))
	require.NoError(t, startAndStop(t, dir, "-join"), "a learner makes no majority")
	require.Error(t, startAndStop(t, dir, ""), "and has not changed the record")
}

func TestAnOlderDirectoryRecordsItsVotersInTheStoredFormat(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "voters")
	require.NoError(t, startAndStop(t, dir, "-new"))
	require.NoError(t, os.Remove(file))
	require.NoError(t, startAndStop(t, dir, peers))

	written, err := os.ReadFile(file)
	require.NoError(t, err)
	stored, err := os.ReadFile("testdata/voters")
	require.NoError(t, err)
	require.Equal(t, string(stored), string(written))
}
