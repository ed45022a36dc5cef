package store_test

import (
	"context"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/cast/slowdisk"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/queue"
)

// The story tests check that Queue.Enter and Engine.Commit take their locks. These tests check that the
// other methods take the same locks.

func requireWaits(c *cast.Cast, lock sync.Locker, name string, call func()) {
	c.T.Helper()
	lock.Lock()
	c.Ask("Alice", cast.Request{Words: name, Send: func(context.Context) (string, error) {
		call()
		return "ok", nil
	}})
	assert.Equal(c.T, "no answer", c.Heard("Alice"), "%s must wait for the lock", name)
	c.Then("the lock is released", lock.Unlock)
}

func TestWhoeverUsesTheQueueWaitsForItsLock(t *testing.T) {
	cast.Play(t, story.About{Title: "The queue is locked"}, func(c *cast.Cast) {
		q := queue.New[int](queue.Config{}.WithDefaults())
		place, err := q.Enter(1, 1, time.Now())
		require.NoError(c.T, err)
		lock := cast.Locker(q)
		requireWaits(c, lock, "Queue.Take", func() { q.Take(1, 1, time.Now()) })
		requireWaits(c, lock, "Queue.Late", func() { q.Late(time.Now()) })
		requireWaits(c, lock, "Queue.Leave", func() { q.Leave(place) })
		requireWaits(c, lock, "Queue.Len", func() { q.Len() })
	})
}

func TestWhoeverUsesTheEngineWaitsForItsLock(t *testing.T) {
	cast.Play(t, story.About{Title: "The engine is locked"}, func(c *cast.Cast) {
		e, err := durable.OpenEngine(slowdisk.New(c), durable.Config{})
		require.NoError(c.T, err)
		lock := cast.Locker(e)
		requireWaits(c, lock, "Engine.Scan", func() { e.Scan(kv.Range{}) })
		requireWaits(c, lock, "Engine.Answer", func() { e.Answer(session.Identity{}) })
		requireWaits(c, lock, "Engine.Stats", func() { e.Stats() })

		progress := reflect.ValueOf(e).Elem().FieldByName("progress") // the journal's counters have their own lock
		lock = cast.Locker(reflect.NewAt(progress.Type(), progress.Addr().UnsafePointer()).Interface())
		requireWaits(c, lock, "Engine.Stats", func() { e.Stats() })
		requireWaits(c, lock, "Engine.Sync", func() { e.Sync() })
	})
}
