package mvcc_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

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
