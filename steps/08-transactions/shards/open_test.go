package shards_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards"
	"zeyrho/steps/08-transactions/store"
	"zeyrho/steps/08-transactions/twophase"
)

// openCopy opens a copy of a stored directory as the node self.
func openCopy(t *testing.T, stored string, self node.ID) *failover.Node {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(stored)))
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)
	n, err := shards.Open(failover.Config{Self: self}, node.NewLoop(), d)
	require.NoError(t, err)
	t.Cleanup(func() { n.Close() })
	return n
}

// The directory was written by the program as it was at commit 3aa567e. The last entry is
//
//	{"if": {"k0": 0}, "put": {"alice": "90", "bob": "110"}, "delete": ["k1"]}
func TestATransactionThatAnEarlierVersionHasStoredIsApplied(t *testing.T) {
	n := openCopy(t, "testdata/released/3aa567e", 3)
	require.Equal(t, []any{"2.n2", "73@2.n2"}, []any{n.Term.String(), n.Log.Last().String()})
	require.Len(t, n.Members.Voters(), 3)

	n.Commit(73) // advance the commit index, as its leader would
	n.Handle(nil)
	require.NoError(t, n.Sync())
	check := func() {
		require.Equal(t, kv.Item{Key: "alice", Version: 73, Value: []byte("90")}, n.Machine.Get("alice"))
		require.Equal(t, kv.Item{Key: "bob", Version: 73, Value: []byte("110")}, n.Machine.Get("bob"))
		require.False(t, n.Machine.Get("k1").Exists())
		require.Equal(t, 14, n.Machine.Len())
	}
	check()
	id := session.Identity{Session: "TFZLCCH2OKZH-17htowoldufgk", Number: 2}
	a := n.Machine.Apply(74, machine.Request{Identity: id, Change: []byte(`{"if": {"k0": 0}, "put": {"alice": "90", "bob": "110"}, "delete": ["k1"]}`)})
	require.NoError(t, a.Err)
	require.Equal(t, kv.Version(73), a.Result.Version)
	check()
}

// The directory was written by the program as it was at commit 90cdcb1. The snapshot, at 40, holds a prepare
// of T1 and the record that T2 was aborted. The log after it holds a prepare of T3, and the prepare and commit
// of T4, all in the old format:
//
//	part {"id": "T3", "do": "promise", "home": "a", "txn": {"delete": ["yan"]}}
func TestAPrepareThatAnEarlierVersionStoredStillCommits(t *testing.T) {
	n := openCopy(t, "testdata/released/90cdcb1", 1)
	n.Commit(49)
	n.Handle(nil)
	require.NoError(t, n.Sync())
	m := twophase.MapOf(n.Machine.Map)
	require.Equal(t, []any{2, 43, "1"}, []any{len(m.Open), m.Len(), string(m.Get("x").Value)})
	require.True(t, m.Open.Has("T1") && m.Open.Has("T3"))

	do := func(part string) kv.Status {
		a := n.Machine.Apply(uint64(m.Applied())+1, machine.Request{Change: twophase.OldRecord([]byte(part))})
		require.NoError(t, a.Err)
		return a.Result.Status
	}
	require.Equal(t, kv.Conflict, do(`{"id": "T2", "do": "decide", "txn": {"put": {"zoe": "0"}}}`))
	require.Equal(t, kv.Done, do(`{"id": "T1", "do": "keep"}`))
	require.Equal(t, kv.Done, do(`{"id": "T3", "do": "keep"}`))
	require.Equal(t, "110", string(m.Get("zoe").Value))
	require.False(t, m.Get("yan").Exists())
}

func TestAStoreWithoutWrappersRefusesTheSnapshotOfAGroup(t *testing.T) {
	for _, name := range []string{"90cdcb1", "mid-move"} {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/released/"+name)))
		d, err := disk.OpenDir(dir)
		require.NoError(t, err)

		_, err = store.Open(failover.Config{Self: 1}, node.NewLoop(), d)
		require.ErrorContains(t, err, "open it with shards.Open", name)
	}
}
