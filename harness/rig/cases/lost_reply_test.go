package cases

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func TestOnlyAPromptUnknownIsBlamedOnTheStore(t *testing.T) {
	assert.True(t, endedUnknownEarly(history.Op{Outcome: history.Unknown, Return: 3e7, Error: "500 Internal Server Error"}))
	assert.False(t, endedUnknownEarly(history.Op{Outcome: history.Unknown, Return: 2e9}), "the client's time was up")
	assert.False(t, endedUnknownEarly(history.Op{Outcome: history.Unknown, Call: 1}), "it is still under way")
	assert.False(t, endedUnknownEarly(history.Op{Outcome: history.Unknown, Return: 3e7, Error: check.CutShort}))
	assert.False(t, endedUnknownEarly(history.Op{Outcome: history.OK, Return: 3e7}))
}
