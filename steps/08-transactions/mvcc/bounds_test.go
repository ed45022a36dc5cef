package mvcc_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

func TestEveryWriteDisturbsEveryUseOfItsKey(t *testing.T) {
	writes := []mvcc.Txn{{Put: map[string]mvcc.Value{"bb": nil}}, {Delete: []string{"z", "bb"}}}
	in := func(r mvcc.Range) mvcc.Txn { return mvcc.Txn{Ranges: []mvcc.Range{{Prefix: "y"}, r}} }
	reads := []mvcc.Txn{
		{If: map[string]kv.Version{"bb": 0}}, {If: map[string]kv.Version{"bb": 3}},
		in(mvcc.Range{}), in(mvcc.Range{Prefix: "bb"}), in(mvcc.Range{After: "b"}), in(mvcc.Range{To: "bb"}),
	}
	elsewhere := []mvcc.Txn{
		{}, {If: map[string]kv.Version{"b": 0}}, {Put: map[string]mvcc.Value{"b": nil}}, {Delete: []string{"b"}},
		in(mvcc.Range{Prefix: "bbb"}), in(mvcc.Range{After: "bb", To: "c"}), in(mvcc.Range{To: "ba"}),
	}
	for _, write := range writes {
		for _, other := range writes {
			require.True(t, write.Disturbs(other), "%+v and %+v", write, other)
		}
		for _, other := range reads {
			require.True(t, write.Disturbs(other), "%+v and %+v", write, other)
			require.False(t, other.Disturbs(write), "%+v and %+v", other, write)
		}
		for _, other := range elsewhere {
			require.False(t, write.Disturbs(other), "%+v and %+v", write, other)
		}
	}
}

func TestEachLimitIsExact(t *testing.T) {
	keys := func(n int) (x mvcc.Txn) { // a key that is read and written counts once
		x.If = map[string]kv.Version{"0": 0, "only read": 0}
		for i := range n - 1 {
			x.Delete = append(x.Delete, fmt.Sprint(i))
		}
		return x
	}
	ranges := func(n int) mvcc.Txn { return mvcc.Txn{At: 1, Ranges: make([]mvcc.Range, n)} }
	scanned := func(n int) mvcc.Txn { return mvcc.Txn{At: 1, Ranges: []mvcc.Range{{Count: n - 1}, {Count: 1}}} }
	for _, c := range []struct {
		with  func(int) mvcc.Txn
		limit int
	}{{keys, mvcc.MaxKeys}, {ranges, mvcc.MaxRanges}, {scanned, mvcc.MaxScanned}} {
		require.NoError(t, c.with(c.limit).Check())
		require.ErrorIs(t, c.with(c.limit+1).Check(), mvcc.ErrTooLarge)
		require.ErrorContains(t, c.with(c.limit+1).Check(), fmt.Sprint("the limit is ", c.limit, " "))
	}
}
