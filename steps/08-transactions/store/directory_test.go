package store_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	journal "zeyrho/steps/04-journal/store"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	replicated "zeyrho/steps/05-replication/store"
	catchup "zeyrho/steps/06-catchup/store"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/store"
)

// open opens a directory as the given step would. If settings is not nil, it creates a new cluster.
func open(step string, d disk.Disk, settings *machine.Settings) (n *node.Node, err error) {
	c, env := replication.Config{New: settings}, node.NewLoop()
	switch step {
	case "05":
		n, err := replicated.Open(replicated.Config{Self: 1, Replication: c}, env, d)
		if err != nil {
			return nil, err
		}
		return &n.Node, nil
	case "06":
		n, err := catchup.Open(catchup.Config{Self: 1, Replication: c}, env, d)
		if err != nil {
			return nil, err
		}
		return &n.Node, nil
	}
	from := map[string]func(failover.Config, node.Env, disk.Disk) (*failover.Node, error){"07": failover.Open, "08": store.Open}[step]
	f, err := from(failover.Config{Self: 1, New: settings}, env, d)
	if err != nil {
		return nil, err
	}
	return &f.Node, nil
}

// write creates a store in an empty directory, using the given step's code.
func write(t *testing.T, step string, d disk.Disk) {
	if step == "04" {
		s, err := journal.Open(d, journal.Config{})
		require.NoError(t, err)
		require.NoError(t, s.Close())
		return
	}
	n, err := open(step, d, &machine.Settings{})
	require.NoError(t, err)
	n.Handle(nil)
	require.NoError(t, n.Sync())
	require.NoError(t, n.Close())
}

func TestADirectoryOfAnotherStepIsRefusedBeforeAnythingIsWritten(t *testing.T) {
	takes := map[string][]string{"05": {"05"}, "06": {"05", "06"}, "07": {"07"}, "08": {"07", "08"}}
	for _, from := range []string{"04", "05", "06", "07", "08"} {
		for _, to := range []string{"05", "06", "07", "08"} {
			t.Run(from+" by "+to, func(t *testing.T) {
				dir := t.TempDir()
				d, err := disk.OpenDir(dir)
				require.NoError(t, err)
				write(t, from, d)
				before := contents(t, dir)
				n, err := open(to, d, nil)
				if slices.Contains(takes[to], from) {
					require.NoError(t, err)
					require.NoError(t, n.Close())
					return
				}
				require.ErrorContains(t, err, "step "+from)
				require.ErrorContains(t, err, "another directory")
				require.Equal(t, before, contents(t, dir))
			})
		}
	}
}

// contents returns the contents of the files in a directory.
func contents(t *testing.T, dir string) map[string]string {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	all := map[string]string{}
	for _, e := range entries {
		if text, err := os.ReadFile(filepath.Join(dir, e.Name())); e.Name() != "lock" {
			require.NoError(t, err)
			all[e.Name()] = string(text)
		}
	}
	return all
}
