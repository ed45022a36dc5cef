package models_test

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/store"
)

// open starts the store on d. The store must hold a prefix of the log, with everything that was durable.
func (s *storeRun) open(d *memdisk.Disk) {
	var err error
	s.disk = &gatedDisk{Disk: d, gate: make(chan error)}
	s.store, err = store.Open(s.disk, s.config)
	require.NoError(s.t, err, "opening the store")
	s.disk.shut.Store(true)
	s.ended = false
	s.began, s.syncs = time.Now(), s.store.Stats().Syncs

	kept := int(s.store.Stats().Last) - 1
	require.True(s.t, s.safe <= kept && kept <= len(s.log), "the store opens with %d requests, but %d were logged and %d of them were safe", kept, len(s.log), s.safe)
	s.log, s.safe = s.log[:kept], kept
	s.queue, s.writing = naiveQueue[*job]{Config: s.config.Queue}, nil
	s.m, s.table = newNaiveMap(), naiveTable{room: s.config.Sessions}
	s.m.last = 1 // the settings
	for _, j := range s.log {
		s.apply(j)
	}
	s.compare()
}

// close closes the store while requests may be waiting. They must be served, and everything synced.
func (s *storeRun) close() {
	s.tell("the store is told to close")
	closing := start(context.Background(), numbered{}, func(context.Context) string { return failure(s.store.Close()) })
	s.isRefused("is closing")
	for len(s.writing) > 0 {
		s.pass()
	}
	if s.config.SyncEvery != 0 && s.disk.waiting.Load() {
		s.tell("the disk takes the frame that proves the last sync")
		s.disk.let(s.round, nil)
	}
	require.Equal(s.t, failure(nil), closing.heard(), "Close")
	s.isRefused("is closed")
	s.safe = len(s.log)
	s.tell("the store is opened again")
	s.open(pick(s.round, s.disk.Disk, s.disk.After(nil)))
}

func failure(err error) string { return cmp.Or(err, errors.New("no error")).Error() }

func (s *storeRun) isRefused(state string) {
	c := start(context.Background(), numbered{}, func(ctx context.Context) string { return outcome(s.store.Do(ctx, kv.Delete("a"))) })
	require.Equal(s.t, failed, c.heard(), "a write to a store that "+state)
}

func (s *storeRun) losePower() {
	fate := s.disk.Draw(s.Rand)
	s.tell("the power fails, and the store is opened again. %s", strings.Join(s.disk.Describe(fate), "; "))
	left := s.disk.After(fate)
	s.abandon()
	s.open(left)
}

// abandon ends the store's goroutines, whatever they are waiting for.
func (s *storeRun) abandon() {
	if s.disk.shut.Swap(false) {
		close(s.disk.gate)
		s.store.Close()
		synctest.Wait()
	}
}

// failSync fails the sync of the next batch, or the sync that is due later. That must end the store.
func (s *storeRun) failSync() {
	if len(s.writing) == 0 || s.config.SyncEvery < 0 || s.config.SyncEvery > 0 && len(s.queue.line) > 0 {
		s.losePower()
		return
	}
	s.tell("the disk takes a batch of %d, and fails to sync it", len(s.writing))
	s.disk.Faults = []memdisk.Fault{{At: s.disk.Ops() + 1, Times: 1000, Kind: memdisk.FailedSync}}
	s.disk.let(s.round, nil)
	s.ended = true
	if s.config.SyncEvery > 0 {
		s.committed(s.writing)
		synctest.Sleep(s.config.SyncEvery)
	} else {
		s.inDoubt()
	}
	s.hasEnded()
	s.losePower()
}

// inDoubt checks the answers after a batch may or may not have reached the disk.
func (s *storeRun) inDoubt() {
	s.log = append(s.log, s.writing...)
	for _, j := range s.writing {
		if !j.gone {
			require.Equal(s.t, unknown, j.heard(), j.String()+", whose sync failed")
		}
	}
	waiting := s.queue.line
	s.queue.line = nil
	for _, w := range waiting {
		no := failed
		if time.Since(w.since) > s.queue.Wait {
			no = overloaded
		}
		s.refused(w.work, "was in the queue when a sync failed", no)
	}
}

func (s *storeRun) hasEnded() {
	select {
	case <-s.store.Ended():
	default:
		s.t.Fatal("a sync has failed, but the store does not say that it has ended")
	}
	s.isRefused("has failed")
	ctx := context.Background()
	_, get := s.store.Get(ctx, "a")
	_, scan := s.store.Scan(ctx, kv.Range{})
	require.True(s.t, get != nil && scan != nil, "a sync has failed, so reads must fail too. The error of a get is %v, and of a scan %v", get, scan)
	for _, q := range s.askers.sent {
		if known := s.known(q); known != "" {
			require.Equal(s.t, known, outcome(s.store.DoOnce(ctx, q.id, q.command)), q.String()+", sent again after a sync has failed")
		}
	}
	require.True(s.t, s.store.Err() != nil, "a sync has failed, but the store's Err is nil")
}
