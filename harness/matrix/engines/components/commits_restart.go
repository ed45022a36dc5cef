package components

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"testing/synctest"
	"time"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/store"
)

// open starts the store on d. It must hold a prefix of the log, with everything that was safe.
func (s *storeRun) open(d *memdisk.Disk) {
	var err error
	s.disk = &gatedDisk{Disk: d, gate: make(chan error)}
	s.store, err = store.Open(s.disk, s.config)
	s.must("opening the store", err)
	s.disk.shut.Store(true)
	s.ended = false
	s.began, s.syncs = time.Now(), s.store.Stats().Syncs

	kept := int(s.store.Stats().Last) - 1
	s.need(s.safe <= kept && kept <= len(s.log), "the store opens with %d requests, but %d were written down and %d of them were safe", kept, len(s.log), s.safe)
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
	s.same("Close", closing.heard(), failure(nil))
	s.isRefused("is closed")
	s.safe = len(s.log)
	s.tell("the store is opened again")
	s.open(pick(s.round, s.disk.Disk, s.disk.After(nil)))
}

func failure(err error) string { return cmp.Or(err, errors.New("no error")).Error() }

func (s *storeRun) isRefused(state string) {
	c := start(context.Background(), numbered{}, func(ctx context.Context) string { return outcome(s.store.Do(ctx, kv.Delete("a"))) })
	s.same("a write to a store that "+state, c.heard(), failed)
}

func (s *storeRun) losePower() {
	fate := s.disk.Draw(s.Rand)
	s.tell("the power fails, and the store is opened again. %s", strings.Join(s.disk.Describe(fate), "; "))
	left := s.disk.After(fate)
	s.disk.shut.Store(false) // the old process ends where nobody is watching
	close(s.disk.gate)
	s.store.Close()
	synctest.Wait()
	s.open(left)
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
		time.Sleep(s.config.SyncEvery)
		synctest.Wait()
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
			s.same(j.String()+", whose sync failed", j.heard(), unknown)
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
		s.need(false, "a sync has failed, but the store does not say that it has ended")
	}
	s.isRefused("has failed")
	ctx := context.Background()
	_, get := s.store.Get(ctx, "a")
	_, scan := s.store.Scan(ctx, kv.Range{})
	s.need(get != nil && scan != nil, "a sync has failed, so reads must fail too. The error of a get is %v, and of a scan %v", get, scan)
	for _, q := range s.askers.sent {
		if known := s.known(q); known != "" {
			s.same(q.String()+", sent again after a sync has failed", outcome(s.store.DoOnce(ctx, q.id, q.command)), known)
		}
	}
	s.need(s.store.Err() != nil, "a sync has failed, but the store's Err is nil")
}
