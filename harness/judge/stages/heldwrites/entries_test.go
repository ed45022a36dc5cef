package heldwrites

import (
	"encoding/base64"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/raft/raftwatch"
)

func TestAWriteCountsOnlyFromTheNewEntryThatHasItsKey(t *testing.T) {
	var writes calls
	for _, key := range []string{"case-1-00", "case-1-01", "case-1-02", "case-1-03"} {
		writes = append(writes, &call{Key: key})
	}
	e := newEntries{base: 10, writes: writes}
	send := func(prev, end int, body string) bool {
		m := raftwatch.Message{Kind: raftwatch.AppendEntries, Prev: raftwatch.Position{Index: prev}, Entries: []raftwatch.Position{{Index: end}}}
		return e.add(&raftwatch.Call{Message: m, Body: []byte(body)})
	}

	assert.True(t, send(10, 11, `["case-1-00","case-1-01"]`))
	assert.False(t, send(9, 11, `["case-1-03","case-1-00","case-1-01"]`), "entry 10 has prepared the last key")
	assert.True(t, send(11, 12, `["`+base64.StdEncoding.EncodeToString([]byte("put case-1-02"))+`"]`))
	assert.Empty(t, e.namedAmong(0))
	assert.Equal(t, writes[:2], e.namedAmong(1))
	assert.Equal(t, writes[:3], e.namedAmong(2))
}
