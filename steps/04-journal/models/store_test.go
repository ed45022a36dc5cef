package models_test

import (
	"cmp"
	"context"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/04-journal/store"
)

// storeRun is a store of step 04 under test. Its disk accepts a batch only when the test says so.
type storeRun struct {
	*round
	config store.Config
	disk   *gatedDisk
	store  *durable.Store
	began  time.Time // when the store was opened
	syncs  int       // how often it had synced by then
	ended  bool      // a sync has failed

	queue   naiveQueue[*job]
	writing []*job // the batch that waits at the disk
	log     []*job // every request that was logged; log[i] has version i+2
	safe    int    // how many of them must survive a power failure
	m       *naiveMap
	table   naiveTable
	askers  askers
}

// job is a call of the store.
type job struct {
	*call
	opens   bool       // it opens a session
	session session.ID // the session's name, if its client has heard it
	gone    bool       // its client has given up
	acked   time.Time
}

func (j *job) String() string {
	if j.opens {
		return "open a session"
	}
	return j.numbered.String()
}

const opened = "a session is opened"

func TestAStoreDoesWhatItsModelDoes(t *testing.T) {
	for seed := range uint64(100) {
		synctest.Test(t, func(t *testing.T) { playStore(newRound(t, seed)) })
	}
}

func playStore(r *round) {
	const ms = time.Millisecond
	c := store.Config{
		Sessions:    1 + r.IntN(4),
		SyncEvery:   pick(r, 0, 0, 100*ms, 30*ms, -1),
		SegmentSize: pick[int64](r, 0, 0, 300, 1000),
		Batch:       pick(r, 1, 2, 3, 0),
		Queue:       queue.Config{Bytes: pick(r, 100, 300, 700, 5000), Wait: pick(r, 40*ms, 200*ms, time.Second)},
	}
	r.tell("a store with %+v", c)
	s := &storeRun{round: r, config: c}
	s.open(memdisk.New())
	defer s.abandon()
	s.askTheImpossible()
	for range 3 {
		for range 40 {
			pick(r, s.ask, s.ask, s.ask, s.ask, s.ask, s.pass, s.pass, s.pass, s.giveUp, s.sleep, s.sleep)()
			s.compare()
		}
		pick(r, s.close, s.losePower, s.failSync)()
	}
	s.disk.shut.Store(false) // Close may write a frame that proves the last sync
	require.NoError(s.t, s.store.Close(), "closing the store")
}

// askTheImpossible sends invalid commands. If one used up a version, the next call of compare notices.
func (s *storeRun) askTheImpossible() {
	for _, c := range []kv.Command{kv.Delete(""), kv.Delete("\xff"), kv.Put("a", tooLarge), {Key: "a"}} {
		_, err := s.store.Do(context.Background(), c)
		require.ErrorIs(s.t, err, kv.ErrInvalid, words(c))
	}
}

var tooLarge = make([]byte, kv.MaxValue+1)

func (s *storeRun) ask() {
	j := &job{opens: s.oneIn(5)}
	q := numbered{command: s.m.command(s.round, "a", "b", "c")}
	request := machine.Request{OpenSession: true}
	if !j.opens {
		if !s.oneIn(4) {
			q = s.askers.next(s.round, s.m)
		}
		request = machine.Request{Identity: q.id, Command: q.command}
	}
	j.call = start(context.Background(), q, func(ctx context.Context) string { return s.send(ctx, j, q) })
	s.tell("a client asks: %v", j)
	require.True(s.t, request.Size() > len(request.Command.Key)+len(request.Command.Value), "%v counts as only %d bytes in the queue", j, request.Size())
	switch known := s.known(q); {
	case known != "":
		require.Equal(s.t, known, j.heard(), j.String())
	case !s.queue.enter(j, request.Size(), time.Now()):
		s.refused(j, "found the queue full or overdue", overloaded)
	case len(s.writing) == 0:
		s.takeBatch()
	}
}

// send runs in the client's goroutine.
func (s *storeRun) send(ctx context.Context, j *job, q numbered) string {
	switch {
	case j.opens:
		id, err := s.store.OpenSession(ctx)
		if err != nil {
			return outcome(kv.Result{}, err)
		}
		j.session = id
		return opened
	case q.id.Number == 0:
		return outcome(s.store.Do(ctx, q.command))
	}
	return outcome(s.store.DoOnce(ctx, q.id, q.command))
}

// takeBatch updates the model for the moment when the store takes its next batch from the queue.
func (s *storeRun) takeBatch() {
	late := s.queue.late(time.Now())
	s.writing = s.queue.take(cmp.Or(s.config.Batch, 1000), 4<<20)
	for _, j := range late {
		s.refused(j, "was overdue when its turn came", overloaded)
	}
}

// refused checks the answer to a request that was not logged. The answer must not say "it did not
// happen" if a duplicate has been applied, or still may be.
func (s *storeRun) refused(j *job, why, no string) {
	got := j.heard()
	isCopy := func(q numbered) bool { return j.id.Number != 0 && q.String() == j.String() }
	copies := len(slices.DeleteFunc(slices.Clone(s.askers.sent), func(q numbered) bool { return !isCopy(q) }))
	want := cmp.Or(s.known(j.numbered), no)
	if slices.ContainsFunc(s.undecided(), func(other *job) bool { return isCopy(other.numbered) }) {
		want, why = inProgress, why+" while a copy of it was in flight"
	}
	if copies > 1 && got == inProgress {
		return // duplicates that are refused together may each see the other in flight
	}
	require.Equal(s.t, want, got, j.String()+", which "+why)
}

// known is like naiveTable.known, except that a store that has failed reports a saved result as unknown.
func (s *storeRun) known(q numbered) string {
	known := s.table.known(q)
	if s.ended && !slices.Contains([]string{"", forgotten, superseded, reused}, known) {
		return unknown
	}
	return known
}

// undecided returns the requests at the disk and in the queue.
func (s *storeRun) undecided() []*job {
	all := slices.Clone(s.writing)
	for _, w := range s.queue.line {
		all = append(all, w.work)
	}
	return all
}

// pass lets the disk take the batch, or refuse it for lack of space.
func (s *storeRun) pass() {
	if len(s.writing) == 0 {
		return
	}
	batch, full := s.writing, s.oneIn(8)
	if full {
		s.tell("the disk has no space for a batch of %d", len(batch))
		s.disk.let(s.round, syscall.ENOSPC)
	} else {
		s.tell("the disk takes a batch of %d", len(batch))
		s.disk.let(s.round, nil)
		s.committed(batch)
	}
	s.takeBatch()
	for _, j := range batch {
		if full && !j.gone {
			s.refused(j, "found the disk full", failed)
		}
	}
	s.diskWasFree()
}

func (s *storeRun) committed(batch []*job) {
	for _, j := range batch {
		j.acked = time.Now()
		s.log = append(s.log, j)
		want := s.apply(j)
		if j.gone {
			continue
		}
		require.Equal(s.t, want, j.heard(), j.String())
		if j.opens {
			s.askers.opened(s.round, j.session)
		}
	}
}

// apply applies an entry of the log to the model. Every entry uses up a version.
func (s *storeRun) apply(j *job) string {
	version := s.m.last + 1
	defer func() { s.m.last = version }()
	if j.opens {
		s.table.open(cmp.Or(j.session, "unheard"))
		return opened
	}
	return s.table.apply(s.m, j.numbered)
}

func (s *storeRun) giveUp() {
	all := slices.DeleteFunc(s.undecided(), func(j *job) bool { return j.gone })
	if len(all) == 0 {
		return
	}
	j := pick(s.round, all...)
	s.tell("a client gives up: %v", j)
	j.gone = true
	j.giveUp()
	synctest.Wait()
	if s.queue.leave(j) {
		s.refused(j, "was given up in the queue", failed)
		return
	}
	require.Equal(s.t, unknown, j.heard(), j.String()+", which was given up while it was written")
}

// sleep lets time pass. A request that is overdue must be refused soon, even if the disk hangs.
func (s *storeRun) sleep() {
	d := time.Duration(pick(s.round, 10, 10, 20, 30, 50, 100)) * time.Millisecond
	s.tell("%v pass", d)
	synctest.Sleep(d)
	var late []*job
	for _, w := range s.queue.line {
		waited := time.Since(w.since)
		if len(w.work.answer) == 0 {
			require.True(s.t, waited <= s.queue.Wait*3/2, "%v has been in the queue for %v without an answer, but the limit is %v", w.work, waited, s.queue.Wait)
			continue
		}
		require.True(s.t, waited > s.queue.Wait, "%v was answered after %v in the queue, but it may wait for %v", w.work, waited, s.queue.Wait)
		late = append(late, w.work)
	}
	for _, j := range late {
		s.queue.leave(j)
	}
	for _, j := range late {
		s.refused(j, "has waited too long", overloaded)
	}
	if len(s.writing) == 0 {
		s.diskWasFree()
	}
}

// diskWasFree checks that every sync that is due has happened.
func (s *storeRun) diskWasFree() {
	every, before := s.config.SyncEvery, s.safe
	for every >= 0 && s.safe < len(s.log) && time.Since(s.log[s.safe].acked) >= every {
		s.safe++
	}
	if s.safe == before {
		return
	}
	e, err := durable.OpenEngine(s.disk.After(nil), durable.Config{})
	require.NoError(s.t, err, "opening the store after a power failure")
	if kept := int(e.Stats().Last) - 1; kept < s.safe {
		j := s.log[kept]
		s.t.Fatalf("%v was acknowledged %v ago, and SyncEvery is %v, but a power failure would still take it", j, time.Since(j.acked), every)
	}
}

// compare checks everything that can be seen between two actions.
func (s *storeRun) compare() {
	items, bytes := s.store.Queued()
	require.Len(s.t, s.queue.line, items, "the requests in the queue")
	require.Equal(s.t, s.queue.bytes(), bytes, "the bytes in the queue")
	require.True(s.t, s.disk.waiting.Load() == (len(s.writing) > 0), "%d requests should be on their way to the disk, but whether the store is writing is %v", len(s.writing), s.disk.waiting.Load())
	for _, j := range s.undecided() {
		if !j.gone {
			require.Equal(s.t, noAnswer, j.heard(), j.String()+", which is not logged yet")
		}
	}
	s.compareItems()
	s.compareStats()
}

func (s *storeRun) compareItems() {
	page, err := s.store.Scan(context.Background(), kv.Range{})
	require.NoError(s.t, err, "a scan")
	want := s.m.sorted()
	require.Len(s.t, page.Items, len(want), "the keys of the store")
	for i, got := range page.Items {
		require.Equal(s.t, want[i].Key, got.Key)
		require.Equal(s.t, want[i].Version, got.Version, "the version of %s", got.Key)
		require.Equal(s.t, string(want[i].Value), string(got.Value), "the value of %s", got.Key)
	}
}

func (s *storeRun) compareStats() {
	stats := s.store.Stats()
	require.True(s.t, stats.Last == s.m.last && stats.Keys == len(s.m.items) && stats.Sessions == len(s.table.slots),
		"the store says that it has %d entries, %d keys and %d sessions, but it should have %d, %d and %d",
		stats.Last, stats.Keys, stats.Sessions, s.m.last, len(s.m.items), len(s.table.slots))
	require.True(s.t, int(stats.Synced) > s.safe, "the store says that it is synced up to entry %d, but entry %d must be safe by now", stats.Synced, s.safe+1)
	if every := s.config.SyncEvery; every != 0 && s.config.SegmentSize == 0 {
		syncs, age := stats.Syncs-s.syncs, time.Since(s.began)
		require.True(s.t, syncs == 0 || every > 0 && syncs <= int(age/every), "the store has synced %d times in %v, although SyncEvery is %v", syncs, age, every)
	}
}
