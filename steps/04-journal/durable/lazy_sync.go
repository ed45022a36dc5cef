package durable

import (
	"context"
	"time"
)

// If StoreConfig.SyncEvery is set, a commit doesn't sync. Instead, the first commit after a sync starts a timer,
// and the store syncs when the timer fires. By default there is no timer, because every commit syncs.

// waitForRequests waits until the queue has requests, and meanwhile syncs whenever the SyncEvery timer fires.
// It returns false if ctx ends first.
func (s *Store) waitForRequests(ctx context.Context) bool {
	for {
		select {
		case <-s.syncDue: // check this first: if the queue were ready too, the select below would choose between the two at random
			s.lazySync()
		default:
		}
		select {
		case <-s.syncDue:
			s.lazySync()
		case <-s.queue.Ready():
			return true
		case <-ctx.Done():
			return false
		}
	}
}

// scheduleLazySync starts the timer for the next sync, unless the timer is already running. If every
// commit restarted the timer, a busy store would never sync.
func (s *Store) scheduleLazySync() {
	if s.syncDue == nil && s.config.SyncEvery > 0 {
		s.syncDue = time.After(s.config.SyncEvery)
	}
}

// lazySync performs the sync that SyncEvery has deferred. It covers all commits since the previous sync.
func (s *Store) lazySync() {
	s.syncDue = nil
	s.stopIfFailed(s.engine.Sync())
}
