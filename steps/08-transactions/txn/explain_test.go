package txn_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/txn"
)

func TestOnlyAConflictThatSnapshotIsolationWouldAllowGetsAReason(t *testing.T) {
	for _, c := range []struct {
		level   txn.Level
		changed string
		want    string
	}{
		{txn.Snapshot, "read", `^"read" is at version \d+ \(this transaction creates "new", so every read is checked, even under snapshot isolation\)$`},
		{txn.Snapshot, "written", `^"written" is at version \d+$`},
		{txn.Snapshot, "new", `^"new" is at version \d+$`},
		{txn.Serializable, "read", `^"read" is at version \d+$`},
	} {
		_, slow, fast := begin(t, c.level, "read", "written")
		slow.get("read")
		for _, key := range []string{"written", "newer", "new"} {
			slow.put(key, "slow")
		}
		fast.put(c.changed, "fast")
		require.True(t, fast.commits())

		_, err := slow.Commit(t.Context())
		require.ErrorAs(t, err, new(*mvcc.Conflict))
		require.Regexp(t, c.want, err.Error())
	}
}
