package queue

import (
	"testing"
	"time"

	"zeyrho/harness/lab/locktest"
)

func TestEachMethodTakesTheLock(t *testing.T) {
	var now time.Time
	q := New[string](Config{}.WithDefaults())
	place, _ := q.Enter("Alice", 1, now) // an empty queue refuses nobody
	takesIt := func(method string, call func()) {
		t.Run(method, func(t *testing.T) { locktest.Takes(t, &q.mu, call) })
	}
	takesIt("Enter", func() { q.Enter("Bob", 1, now) })
	takesIt("Leave", func() { q.Leave(place) })
	takesIt("Take", func() { q.Take(1, 1, now) })
	takesIt("Late", func() { q.Late(now) })
	takesIt("Len", func() { q.Len() })
}
