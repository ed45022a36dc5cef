package page_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/history"
)

func TestAPageSaysWhatATransactionReadAndWrote(t *testing.T) {
	h := &history.History{Ops: []history.Op{{Phase: "faults", Kind: history.Txn, Call: 1, Return: 2, Outcome: history.OK, Status: history.Conflict,
		Items: []history.Item{{Key: "x", Value: "1 2", Version: 7}, {Key: "y"}}, Writes: []history.Item{{Key: "y", Value: "5"}}}}}
	text := written(t, h, nil)
	assert.Contains(t, text, `txn that reads 2 keys: x=\"1 2\"@7, y=\"\" and writes 1 key: y=5`)
	assert.Contains(t, text, "conflict, nothing has happened")
}
