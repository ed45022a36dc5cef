package store_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
)

// The directory was begun by the program as it was at commit 4ada386, which logged JSON, and
// continued by the program at cc3a1b1, which logged a record:
//
//	{"put": {"a": "1", "d": "1"}}
//	txn if 1:a 3 if 1:c 0 at 3 range 1:a 1:a 2:az 0 put 1:a 3:x\ny put 1:b 1:\xff delete 1:d
func TestALogWithTransactionsInBothFormsIsApplied(t *testing.T) {
	n := openCopy(t, "testdata/cc3a1b1", 1)

	n.Commit(5)
	n.Handle(nil)
	require.NoError(t, n.Sync())
	want := []kv.Item{{Key: "a", Value: []byte("x\ny"), Version: 5}, {Key: "b", Value: []byte{0xff}, Version: 5}}
	require.Equal(t, want, n.Machine.Scan(kv.Range{}).Items)
}
