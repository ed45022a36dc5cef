package durable_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
)

func TestAFailedSyncIsTheEnd(t *testing.T) {
	bubble(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{})
		id := session.Identity{Session: openSession(t, s), Number: 1}
		put(t, s, "before", "v")
		fate := d.hold(t, "sync")
		first := laterPut(t.Context(), s, "dummy")
		synctest.Wait()
		batch := []<-chan outcome{laterPut(t.Context(), s, "a"), laterPut(t.Context(), s, "b")}
		synctest.Wait()
		fate(nil)
		require.NoError(t, (<-first).err)
		synctest.Wait()
		queued := laterPut(t.Context(), s, "queued")
		synctest.Wait()
		require.NoError(t, s.Err())
		fate(syscall.EIO)
		for _, answer := range batch {
			err := (<-answer).err
			require.ErrorIs(t, err, kv.ErrUnknown, "everybody in the batch is told")
			require.ErrorIs(t, err, syscall.EIO)
		}
		require.ErrorIs(t, s.Err(), syscall.EIO)
		err := (<-queued).err
		require.Error(t, err)
		require.NotErrorIs(t, err, kv.ErrUnknown, "the engine had failed already, so this request was not logged and gets a plain no")

		syncs, appends := d.count("sync"), d.count("append")
		requireOver(t, s, id)
		require.ErrorIs(t, s.Close(), syscall.EIO)
		require.Equal(t, syncs, d.count("sync"), "nobody asks a second time")
		require.Equal(t, appends, d.count("append"))
		requireKeys(t, open(t, d.killed(), durable.StoreConfig{}), "a", "b", "before", "dummy")
		requireKeys(t, open(t, d.powerless(), durable.StoreConfig{}), "before", "dummy")
	})
}

// requireOver checks that the store no longer answers anybody.
func requireOver(t *testing.T, s *durable.Store, id session.Identity) {
	t.Helper()
	select {
	case <-s.Ended():
	default:
		t.Fatal("the store has not ended")
	}
	_, get := s.Get(t.Context(), "before")
	_, scan := s.Scan(t.Context(), kv.Range{})
	_, do := s.Do(t.Context(), kv.Put("too late", nil))
	_, once := s.DoOnce(t.Context(), id, kv.Put("too late", nil))
	_, opened := s.OpenSession(t.Context())
	calls := []string{"Get", "Scan", "Do", "DoOnce", "OpenSession"}
	for i, err := range []error{get, scan, do, once, opened} {
		require.ErrorContains(t, err, "the store has failed", "the disk has failed before, so %s must be refused without touching the log", calls[i])
		require.ErrorContains(t, err, syscall.EIO.Error(), "%s must say why the store has failed", calls[i])
		require.NotErrorIs(t, err, kv.ErrUnknown, "%s came after the failure, so it certainly did not happen", calls[i])
	}
}

func TestAFailedSyncOfALazyStoreIsTheEndToo(t *testing.T) {
	bubble(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{SyncEvery: time.Second})
		id := session.Identity{Session: openSession(t, s), Number: 1}
		put(t, s, "before", "v")
		d.fail("sync", syscall.EIO)
		synctest.Sleep(time.Second)
		requireOver(t, s, id)
		require.ErrorIs(t, s.Close(), syscall.EIO)
	})
}

func TestAKeptAnswerThatMayBeLostIsNotGivenAfterTheEnd(t *testing.T) {
	bubble(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{SyncEvery: -1})
		id := session.Identity{Session: openSession(t, s), Number: 1}
		_, err := s.DoOnce(t.Context(), id, kv.Put("k", nil))
		require.NoError(t, err)
		d.do(func(op string) error {
			if op == "append" || op == "truncate" {
				return syscall.EIO
			}
			return nil
		})
		_, err = s.Do(t.Context(), kv.Put("k2", nil))
		require.ErrorIs(t, err, kv.ErrUnknown, "the append failed and could not be undone, so the write may have happened")
		_, err = s.DoOnce(t.Context(), id, kv.Put("k", nil))
		require.ErrorIs(t, err, kv.ErrUnknown, "it was applied, and the next start may well find it")
		require.ErrorIs(t, s.Close(), syscall.EIO)
	})
}

func TestCloseSaysWhenItCouldNotSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{SyncEvery: -1})
		put(t, s, "k", "v")
		d.fail("sync", syscall.EIO)
		require.ErrorIs(t, s.Close(), syscall.EIO)
	})
}

func TestWhenTheDiskIsFullNothingHasHappenedUntilThereIsRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{})
		id := session.Identity{Session: openSession(t, s), Number: 1}
		put(t, s, "before", "v")
		d.fail("append", syscall.ENOSPC)
		for range 3 {
			_, do := s.Do(t.Context(), kv.Put("k", nil))
			_, once := s.DoOnce(t.Context(), id, kv.Put("once", nil))
			_, opened := s.OpenSession(t.Context())
			for _, err := range []error{do, once, opened} {
				require.ErrorIs(t, err, syscall.ENOSPC)
				require.NotErrorIs(t, err, kv.ErrUnknown)
			}
		}
		require.NoError(t, s.Err())
		requireKeys(t, s, "before")
		requireKeys(t, open(t, d.killed(), durable.StoreConfig{}), "before")

		d.do(nil)
		put(t, s, "after", "v")
		r, err := s.DoOnce(t.Context(), id, kv.Put("once", nil))
		require.NoError(t, err)
		require.Equal(t, kv.Done, r.Status, "the request was still fresh")
		requireKeys(t, s, "after", "before", "once")
		require.NoError(t, s.Close())
		requireKeys(t, open(t, d.powerless(), durable.StoreConfig{}), "after", "before", "once")
	})
}

// Each disk call in an engine's life is made to fail once. Afterwards, acknowledged batches
// are there and refused batches are not. A batch with an unknown outcome is there in full
// or not at all.
func TestWhicheverCallFailsTheEngineKeepsItsWord(t *testing.T) {
	ended := 0
	for n := 1; ; n++ {
		d := newMemory()
		c := durable.Config{Sessions: 4, Incarnation: "inc", Journal: journal.Config{SegmentSize: 700, ID: 1}}
		e := openEngine(t, d, c)
		calls := d.failAt(n, syscall.EIO)
		may := live(t, e)
		ended += len(may) - 1
		d.do(nil)
		for _, left := range []*memory{d.killed(), d.powerless()} {
			got := answers(openEngine(t, left, durable.Config{}))
			if !slices.ContainsFunc(may, func(m []string) bool { return slices.Equal(m, got) }) {
				t.Fatalf("call %d has failed, and the next engine does not answer as it should (-):\n%s", n, cmp.Diff(may[0], got))
			}
		}
		if *calls < n {
			break
		}
	}
	require.Greater(t, ended, 10)
}

// live commits random batches on e until e fails or all are done, and mirrors them on a second engine
// that never fails. It returns the states, as lists of answers, that e may have when it is reopened.
func live(t *testing.T, e *durable.Engine) (may [][]string) {
	t.Helper()
	shadow := openEngine(t, newMemory(), durable.Config{Sessions: 4, Incarnation: "inc"})
	r := rand.New(rand.NewPCG(4, 4))
	for range 15 {
		before := answers(shadow)
		batch := someRequests(r, 3)
		got, err := e.Commit(batch)
		if err != nil && !errors.Is(err, kv.ErrUnknown) {
			require.Equal(t, before, answers(e), "nothing has happened")
			continue
		}
		want, other := shadow.Commit(batch)
		require.NoError(t, other)
		if err != nil {
			_, err = e.Commit(batch)
			require.Error(t, err)
			require.NotErrorIs(t, err, kv.ErrUnknown)
			return [][]string{before, answers(shadow)}
		}
		require.Equal(t, want, got)
	}
	return [][]string{answers(shadow)}
}

func TestOpenFailsAsTheDiskDoesAndLetsTheLockGo(t *testing.T) {
	for n := 1; ; n++ {
		d := newMemory()
		calls := d.failAt(n, syscall.EIO)
		e, err := durable.OpenEngine(d, durable.Config{})
		if *calls < n {
			require.NoError(t, err)
			require.Greater(t, n, 5)
			return
		}
		require.ErrorIs(t, err, syscall.EIO, fmt.Sprint("call ", n))
		require.Nil(t, e)
		d.do(nil)
		openEngine(t, d, durable.Config{})
	}
}
