package wire_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

func TestTheLargestConflictReachesTheClient(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		url, _ := serve(t, t.TempDir())
		stale := mvcc.Txn{If: map[string]kv.Version{}}
		for i := range mvcc.MaxKeys {
			stale.If[fmt.Sprintf("%04d", i)+strings.Repeat("k", kv.MaxKey-4)] = 1
		}

		_, err := dial(t, url).ReadSnapshot().Commit(t.Context(), stale)
		var conflict *mvcc.Conflict
		require.ErrorAs(t, err, &conflict)
		require.Equal(t, mvcc.MaxKeys, len(conflict.Keys))
	})
}
