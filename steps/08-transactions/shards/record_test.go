package shards_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/twophase"
)

// The directory was begun by the program as it was at commit 4ada386, which logged JSON, and continued by the
// program at cc3a1b1, which logged the encoding of mvcc.Txn.Record:
//
//	{"put": {"a": "1", "d": "1"}}
//	txn if 1:a 3 if 1:c 0 at 3 range 1:a 1:a 2:az 0 put 1:a 3:x\ny put 1:b 1:\xff delete 1:d
func TestALogWithTransactionsInBothFormsIsApplied(t *testing.T) {
	n := openCopy(t, "testdata/released/cc3a1b1", 1)

	n.Commit(5)
	n.Handle(nil)
	require.NoError(t, n.Sync())
	want := []kv.Item{{Key: "a", Value: []byte("x\ny"), Version: 5}, {Key: "b", Value: []byte{0xff}, Version: 5}}
	require.Equal(t, want, n.Machine.Scan(kv.Range{}).Items)
}

// The directory was written by package store as it was at commit 685c02d0. Entries 3 to 5 are
//
//	2pc prepare 2:T1 1:a txn put 3:zoe 3:110
//	unasked 2pc abort 2:T1 0:
//	unasked 2pc abort 2:T2 0:
func TestAStoredUnaskedAbortSparesOnlyAPreparedTransaction(t *testing.T) {
	n := openCopy(t, "testdata/released/685c02d0", 1)
	n.Commit(5)
	n.Handle(nil)
	require.NoError(t, n.Sync())

	m := twophase.MapOf(n.Machine.Map)
	do := func(part string) kv.Status {
		a := n.Machine.Apply(uint64(m.Applied())+1, machine.Request{Change: twophase.OldRecord([]byte(part))})
		require.NoError(t, a.Err)
		return a.Result.Status
	}
	require.Equal(t, kv.Done, do(`{"id": "T1", "do": "commit"}`))
	require.Equal(t, "110", string(m.Get("zoe").Value))
	require.Equal(t, kv.Conflict, do(`{"id": "T2", "do": "prepare", "primary": "a", "txn": {"put": {"yan": "1"}}}`))
	require.Equal(t, kv.Done, do(`{"id": "T3", "do": "prepare", "primary": "a", "txn": {"put": {"yan": "1"}}}`))
}
