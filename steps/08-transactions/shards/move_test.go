package shards_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/shards"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// The directory is group b's. It took "gina" in move 1, and has frozen "gina" and "nina" for move 2. The
// snapshot, at 28, holds every kind of hidden key: the state, the keys in transit, the addresses, the prepare
// of T1 and the record that T2 was aborted. The log after it commits T3 and prepares T4.
func TestADirectoryInTheMiddleOfAMoveOpensWhole(t *testing.T) {
	n := openCopy(t, "testdata/released/mid-move", 1)
	name, err := shards.GroupOf(n)
	require.NoError(t, err)
	require.Equal(t, "b", name)

	n.Commit(47)
	n.Handle(nil)
	require.NoError(t, n.Sync())
	m := n.Machine.Map.(*rebalance.Map)
	require.True(t, m.State.Waits(twophase.Write("gina")))
	require.Equal(t, []rebalance.Item{{Key: "gina", Value: []byte("40"), Version: 43}, {Key: "nina", Value: []byte("100"), Version: 6}}, m.InTransit())
	require.Equal(t, kv.Item{Key: "yan", Value: []byte("1"), Version: 45 + 39}, m.Get("yan"), "versions are ahead of the log")
	require.True(t, m.Open.Has("T1") && m.Open.Has("T4"))

	index := uint64(47)
	apply := func(record string) kv.Status {
		index++
		a := n.Machine.Apply(index, machine.Request{Change: []byte(record)})
		require.NoError(t, a.Err)
		return a.Result.Status
	}
	require.Equal(t, kv.Done, apply(string(rebalance.Entry{Do: rebalance.Drop, Move: m.State.Move}.Record())))
	require.Equal(t, kv.Done, apply("2pc commit 2:T1 0:"))
	require.Equal(t, kv.Conflict, apply("2pc commit 2:T2 0:"))
	require.Equal(t, kv.Conflict, apply("2pc abort 2:T3 0:"))
	require.Equal(t, kv.Done, apply("2pc commit 2:T4 0:"))

	require.Empty(t, m.InTransit())
	require.Equal(t, []any{1, "110"}, []any{m.Len(), string(m.Get("zoe").Value)})
	require.Equal(t, `{"c":["127.0.0.1:7128"]}`, string(m.Get("\xff\xffaddresses").Value))
}
