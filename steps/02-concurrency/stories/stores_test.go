package stories_test

import (
	"context"
	"sync"
	"testing"

	"zeyrho/harness/lab/cast"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/02-concurrency/mapped"
)

// slowLocks makes real locks, at which a story can pause a goroutine.
type slowLocks struct {
	holding  *cast.Pause // just after it has taken a lock
	released *cast.Pause // just after it has released one
}

func newSlowLocks(c *cast.Cast) slowLocks { return slowLocks{c.NewPause(), c.NewPause()} }

func (s slowLocks) newLock() locked.RWLocker { return &slowLock{slowLocks: s} }

type slowLock struct {
	slowLocks
	mu sync.RWMutex
}

func (l *slowLock) Lock() {
	l.mu.Lock()
	l.holding.Here()
}

func (l *slowLock) RLock() {
	l.mu.RLock()
	l.holding.Here()
}

func (l *slowLock) Unlock() {
	l.mu.Unlock()
	l.released.Here()
}

func (l *slowLock) RUnlock() {
	l.mu.RUnlock()
	l.released.Here()
}

// openFile opens the shared file as a new process would.
func openFile(t *testing.T, file string) *mapped.Store {
	s, err := mapped.Open(file, mapped.MinSize)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

// slowWriter is a process that a story can pause on its way to the writers' lock.
type slowWriter struct {
	store      *mapped.Store
	beforeLock *cast.Pause
}

func (w slowWriter) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	return w.store.Do(slowContext{ctx, w.beforeLock}, c)
}

// slowContext pauses the goroutine that checks whether it has ended. A writer makes that check just
// before it takes the lock.
type slowContext struct {
	context.Context
	asked *cast.Pause
}

func (c slowContext) Err() error {
	c.asked.Here()
	return c.Context.Err()
}
