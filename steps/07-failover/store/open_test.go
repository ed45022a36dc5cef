package store_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/store"
)

// stored returns a disk with files written by the program at commit deb6f12.
func stored(t *testing.T, what string) disk.Disk {
	return copyOf(t, "testdata/released/deb6f12-"+what)
}

// copyOf returns a disk with the files of the directory from.
func copyOf(t *testing.T, from string) disk.Disk {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(from)))
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)
	return d
}

func TestWhatAnEarlierVersionHasStoredOpensWhole(t *testing.T) {
	for _, c := range []struct {
		by            string
		self          node.ID
		name          string
		first, second session.ID
		numbered      kv.Version
	}{
		{"election", 2, "P6AMMAHIEH42", "-14pqoj5ibabdg", "-b6tud3zj8h9z", 6},
		{"controlplane", 1, "VG55CMZYT556", "-3oy4y9pik5usy", "-3rxtkdg6qjohu", 8},
	} {
		n, err := store.Open(store.Config{Self: c.self, NewElector: electors[c.by]}, node.NewLoop(), stored(t, c.by))
		require.NoError(t, err)
		require.Equal(t, []any{"2.n2", false, c.name, "72@2.n2"}, []any{n.Term.String(), n.Leads, n.Log.ClusterID, n.Log.Last().String()})
		require.Len(t, n.Members.Voters(), 3)
		require.True(t, n.Members.IsVoter(c.self, n.Disk), "it must still be a voter")

		n.Commit(72) // as its leader will say
		n.Handle(nil)
		require.NoError(t, n.Sync())
		require.Equal(t, uint64(72), n.LastApplied)
		for _, again := range []struct {
			id session.ID
			kv.Item
		}{
			{c.first, kv.Item{Key: "numbered", Version: c.numbered, Value: []byte("once")}}, // from the snapshot
			{c.second, kv.Item{Key: "behind", Version: 72, Value: []byte("twice")}},         // from the log
		} {
			id := session.Identity{Session: session.ID(c.name) + again.id, Number: 1}
			a := n.Machine.Apply(73, machine.Request{Identity: id, Command: kv.Put(again.Key, again.Value).IfAbsent()})
			require.NoError(t, a.Err)
			require.Equal(t, again.Version, a.Result.Version)
			require.Equal(t, again.Item, n.Machine.Get(again.Key))
		}
		require.Equal(t, 13, n.Machine.Len())
		require.Equal(t, kv.Version(59), n.Machine.Get("k1").Version)
		require.NoError(t, n.Close())
	}
}

func TestThePlaneOfAnEarlierVersionKnowsItsTerm(t *testing.T) {
	n, err := controlplane.Open(plane, node.NewLoop(), stored(t, "plane"))
	require.NoError(t, err)
	require.Equal(t, "2.n2", n.Term.String())
	require.NoError(t, n.Close())
}

func TestOldDirectoriesOfEarlierStepsAreRefused(t *testing.T) {
	for _, step := range []string{"05-replication", "06-catchup"} {
		d := copyOf(t, "../../"+step+"/store/testdata/released/deb6f12")

		// The epoch file names no step, and the first refusal must not change that.
		for range 2 {
			_, err := store.Open(store.Config{Self: 2}, node.NewLoop(), d)
			require.ErrorContains(t, err, "belongs to step 06", step)
		}
	}
}

// Entry 1 holds the settings, and the members follow from entry 2 on.
func TestANodeWithOnlyTheFirstEntryRestarts(t *testing.T) {
	first, err := store.Open(store.Config{Self: 1, New: &machine.Settings{}}, node.NewLoop(), script.NewMemory())
	require.NoError(t, err)
	entries := first.From(1, 1)
	require.Len(t, entries, 1)

	d := script.NewMemory()
	n, err := store.Open(store.Config{Self: 2}, node.NewLoop(), d)
	require.NoError(t, err)
	n.Catchup.Replication.ObserveTerm(first.Term)
	n.Log.Append(first.Term, entries[0].Record)
	require.NoError(t, n.Sync())
	require.NoError(t, n.Close())

	n, err = store.Open(store.Config{Self: 2}, node.NewLoop(), d)
	require.NoError(t, err)
	require.Equal(t, "1@1.n1", n.Log.Last().String())
	require.Empty(t, n.Members.All())
}
