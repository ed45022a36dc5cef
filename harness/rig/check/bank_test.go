package check_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func TestAHalfDoneTransferIsNamed(t *testing.T) {
	accounts := func(a, b string) []history.Item { return []history.Item{{Key: "a", Value: a}, {Key: "b", Value: b}} }
	reasonFor := func(page []history.Item) string {
		return check.Bank("", 0, check.Quiet)(&history.History{Ops: []history.Op{
			{ID: 0, Client: 3, Kind: history.Txn, Call: 1, Return: 2, Outcome: history.OK, Items: accounts("5", "-5"), Writes: accounts("-12", "12")},
			{ID: 1, Kind: history.Scan, Phase: check.Quiet, Call: 3, Return: 4, Outcome: history.OK, Items: page},
		}}).Reason
	}
	assert.Contains(t, reasonFor(accounts("5", "12")), `17 came from nowhere; client 3's transfer shows in "b", but not in "a"`)
	assert.NotContains(t, reasonFor(accounts("6", "12")), "transfer")
}
