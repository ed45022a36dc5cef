package session

import (
	"testing"

	"zeyrho/harness/lab/locktest"
	"zeyrho/steps/01-map/kv"
)

func TestWhoeverTouchesTheTableTakesTheLock(t *testing.T) {
	s := NewStore(nil, NewTable("test", 1))
	id := Identity{Session: s.table.Open(0), Number: 1}
	takesIt := func(method string, call func()) {
		t.Run(method, func(t *testing.T) { locktest.Takes(t, &s.mu, call) })
	}
	takesIt("lookUp", func() { s.lookUp(t.Context(), id) })
	s.busy[id.Session] = &flight{id, make(chan struct{})}
	takesIt("record", func() { s.record(id, kv.Result{}, nil) })
	takesIt("OpenSession", func() { s.OpenSession(t.Context()) })
	takesIt("Sessions", func() { s.Sessions() })
}
