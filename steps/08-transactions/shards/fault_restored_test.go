package shards_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/08-transactions/shards/rebalance"
)

// The directory is group b's, restored from a backup that still had "nina". Its log holds a shard map with a
// store ID, a Rejoin that sets State.Missed and one that catches up, the hold R1 with its release, and the
// hold R2.
func TestADirectoryThatHasRejoinedOpensWhole(t *testing.T) {
	n := openCopy(t, "testdata/released/rejoined", 1)
	n.Commit(n.Log.Last().Index)
	n.Handle(nil)
	require.NoError(t, n.Sync())

	m := n.Machine.Map.(*rebalance.Map)
	require.NotEmpty(t, m.State.ShardMap.Store)
	require.Empty(t, m.State.Warning())
	require.Equal(t, rebalance.Span{From: "p"}, m.State.ShardMap.Share("b"))
	require.Equal(t, []any{1, "1"}, []any{m.Len(), string(m.Get("zoe").Value)})
	aside := m.SetAside(0)
	require.Equal(t, []any{1, "nina", "100"}, []any{len(aside), aside[0].Key, string(aside[0].Value)})
	require.Equal(t, []bool{false, true}, []bool{m.Open.Has("R1"), m.Open.Has("R2")})
}
