package cases

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/history"
)

func TestOnlyWritesOfOneKeyAtTheSameTimeCountAsContention(t *testing.T) {
	op := func(kind history.Kind, key string, call, ret int64) history.Op {
		return history.Op{Kind: kind, Key: key, Call: call, Return: ret, Outcome: history.OK}
	}
	first := op(history.Put, "a", 10, 20)

	assert.True(t, writesOverlap([]history.Op{first, op(history.Delete, "a", 15, 30)}))
	assert.False(t, writesOverlap([]history.Op{first, op(history.Put, "a", 20, 30)}), "one after the other")
	assert.False(t, writesOverlap([]history.Op{first, op(history.Put, "b", 15, 30)}), "two keys")
	assert.False(t, writesOverlap([]history.Op{first, op(history.Get, "a", 15, 30)}), "a read")
}
