package store_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/store"
)

// The directory was begun by the program as it was at commit 4ada386, which logged JSON, and
// continued by the program at cc3a1b1, which logged a record:
//
//	{"put": {"a": "1", "d": "1"}}
//	txn if 1:a 3 if 1:c 0 at 3 range 1:a 1:a 2:az 0 put 1:a 3:x\ny put 1:b 1:\xff delete 1:d
func TestALogWithTransactionsInBothFormsIsApplied(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/cc3a1b1")))
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)
	n, err := store.Open(failover.Config{Self: 1}, node.NewLoop(), d)
	require.NoError(t, err)
	defer n.Close()

	n.Commit(5)
	n.Handle(nil)
	require.NoError(t, n.Sync())
	want := []kv.Item{{Key: "a", Value: []byte("x\ny"), Version: 5}, {Key: "b", Value: []byte{0xff}, Version: 5}}
	require.Equal(t, want, n.Machine.Scan(kv.Range{}).Items)
}
