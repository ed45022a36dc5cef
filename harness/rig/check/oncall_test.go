package check_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func TestAWardIsNeverEmptyOnceSomebodyWasThere(t *testing.T) {
	look := func(id int, doctors ...history.Item) history.Op {
		return history.Op{ID: id, Phase: "faults", Kind: history.Scan, Key: "on-call-a-", Call: int64(10 * id), Return: int64(10*id + 5), Outcome: history.OK, Status: history.Done, Items: doctors}
	}
	ann := history.Item{Key: "on-call-a-ann", Value: "1", Version: 7}
	goes := history.Op{ID: 2, Client: 1, Phase: "faults", Kind: history.Txn, Call: 16, Return: 19, Outcome: history.OK, Status: history.Done, Version: 8, Writes: []history.Item{{Key: ann.Key, Deleted: true}}}
	judge := func(ops ...history.Op) check.Finding { return check.OnCall(&history.History{Ops: ops}) }

	require.Equal(t, check.Pass, judge(look(0), look(1, ann), look(3, ann)).Verdict, "at first there is nobody")
	empty := judge(look(0), look(1, ann), goes, look(3))
	require.Equal(t, check.Violation, empty.Verdict)
	require.Equal(t, []int{2, 1, 3}, empty.Ops)
	require.Contains(t, empty.Reason, "in a request sent at", "the verdict rests on when the scan began")
	require.Equal(t, check.Inconclusive, judge(look(0)).Verdict)
}
