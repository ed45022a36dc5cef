package store_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
)

// turn runs one whole turn of a node that is alone.
func turn(t *testing.T, n *store.Node, in ...any) {
	out := n.Handle(in)
	require.NoError(t, n.Sync())
	for _, reply := range out.Replies {
		reply()
	}
}

// The fixture is the disk of node 2 of three. n1 led, and then n2 was promoted.
func TestWhatTheFirstReleaseStoredOpensWhole(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/released/deb6f12")))
	for range 2 { // the second pass also finds what the first has written
		d, err := disk.OpenDir(dir)
		require.NoError(t, err)
		n, err := store.Open(store.Config{Self: 2, SegmentSize: 1 << 10}, node.NewLoop(), d)
		require.NoError(t, err)
		turn(t, n)
		require.True(t, n.Leads, "it led when it was stopped")
		require.Equal(t, "2.n2", n.Term.String())
		require.Equal(t, "12@2.n2", n.Log.At(12).String())
		require.Equal(t, "9@1.n1", n.Log.At(9).String())

		page := n.Machine.Scan(kv.Range{Limit: 10})
		versions := map[string]kv.Version{}
		for _, it := range page.Items {
			versions[it.Key] = it.Version
		}
		require.Equal(t, map[string]kv.Version{"a": 12, "c": 5, "d": 6, "long": 8, "once": 11}, versions)
		require.Equal(t, "c of deb6f12", string(n.Machine.Get("c").Value))
		require.Len(t, n.Machine.Get("long").Value, 1500)

		var again replication.Result
		id := session.Identity{Session: "HS4YZ3NXKIES-9jx1e7b0fqtt", Number: 2}
		turn(t, n, replication.Write{
			Request: machine.Request{Identity: id, Command: kv.Put("once", []byte("after the promotion"))},
			Reply:   func(r replication.Result) { again = r },
		})
		require.NoError(t, again.Err)
		require.EqualValues(t, 11, again.Result.Version, "it was carried out then, and not now")
		require.EqualValues(t, 11, n.Machine.Get("once").Version)
		require.NoError(t, n.Close())
	}
}

func TestAClusterIsBegunOnlyOnAnEmptyDisk(t *testing.T) {
	d, err := disk.OpenDir(t.TempDir())
	require.NoError(t, err)
	c := store.Config{Self: 1, Replication: replication.Config{New: &machine.Settings{}}}
	n, err := store.Open(c, node.NewLoop(), d)
	require.NoError(t, err)
	turn(t, n)
	require.NoError(t, n.Close())
	for range 2 { // the first attempt must have released the disk
		_, err = store.Open(c, node.NewLoop(), d)
		require.ErrorContains(t, err, "start without -new")
	}
}
