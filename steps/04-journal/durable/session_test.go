package durable_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
)

func TestACopyInTheSameBatchIsAppliedOnce(t *testing.T) {
	bubble(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{})
		id := session.Identity{Session: openSession(t, s), Number: 1}
		fate := d.hold(t, "sync")
		first := laterPut(t.Context(), s, "first")
		synctest.Wait()
		before := d.count("append")
		var copies []<-chan outcome
		for range 3 {
			copies = append(copies, later(func() (kv.Result, error) {
				return s.DoOnce(t.Context(), id, kv.Put("k", nil).IfAbsent())
			}))
		}
		synctest.Wait()
		fate(nil)
		fate(nil)
		require.NoError(t, (<-first).err)
		want := <-copies[0]
		require.NoError(t, want.err)
		require.Equal(t, kv.Done, want.Status)
		for _, answer := range copies[1:] {
			require.Equal(t, want, <-answer)
		}
		require.Equal(t, before+1, d.count("append"), "they were one batch")
		it, err := s.Get(t.Context(), "k")
		require.NoError(t, err)
		require.Equal(t, want.Version, it.Version)
	})
}

func TestACopyThatComesWhileTheFirstIsSyncedIsAppliedOnce(t *testing.T) {
	bubble(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{})
		id := session.Identity{Session: openSession(t, s), Number: 1}
		fate := d.hold(t, "sync")
		once := func() (kv.Result, error) { return s.DoOnce(t.Context(), id, kv.Put("k", nil).IfAbsent()) }
		first := later(once)
		synctest.Wait()
		second := later(once)
		synctest.Wait()
		fate(nil)
		want := <-first
		require.NoError(t, want.err)
		fate(nil)
		require.Equal(t, want, <-second)
	})
}

// A different request with the same number arrives while the first is being written, and
// again afterwards.
func TestAnotherRequestUnderTheSameNumberIsRefusedWheneverItComes(t *testing.T) {
	bubble(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{})
		id := session.Identity{Session: openSession(t, s), Number: 1}
		other := func() (kv.Result, error) { return s.DoOnce(t.Context(), id, kv.Put("other", nil)) }
		fate := d.hold(t, "sync")
		first := later(func() (kv.Result, error) { return s.DoOnce(t.Context(), id, kv.Put("k", nil)) })
		synctest.Wait()
		others := []<-chan outcome{later(other), later(other)}
		synctest.Wait()
		fate(nil)
		require.NoError(t, (<-first).err)
		fate(nil)
		for _, s := range []*durable.Store{s, open(t, d.killed(), durable.StoreConfig{})} {
			others = append(others, later(func() (kv.Result, error) { return s.DoOnce(t.Context(), id, kv.Put("other", nil)) }))
		}
		for _, answer := range others {
			err := (<-answer).err
			require.ErrorIs(t, err, session.ErrReused)
			require.NotErrorIs(t, err, kv.ErrUnknown)
		}
		requireKeys(t, s, "k")
	})
}

func TestACopyAfterARestartGetsTheFirstAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{})
		name := openSession(t, s)
		id := session.Identity{Session: name, Number: 1}
		command := kv.Put("k", []byte("mine"))
		first, err := s.DoOnce(t.Context(), id, command)
		require.NoError(t, err)
		put(t, s, "k", "of another")
		for _, d := range []*memory{d.killed(), d.powerless()} {
			s := open(t, d, durable.StoreConfig{})
			before := d.count("append")
			again, err := s.DoOnce(t.Context(), id, command)
			require.NoError(t, err)
			require.Equal(t, first, again)
			require.Equal(t, "of another", get(t, s, "k"), "what came later is not undone")
			require.Equal(t, before, d.count("append"), "nothing had to be logged")

			next, err := s.DoOnce(t.Context(), session.Identity{Session: name, Number: 2}, kv.Put("l", nil))
			require.NoError(t, err)
			require.Greater(t, next.Version, first.Version)
			_, err = s.DoOnce(t.Context(), id, command)
			require.ErrorIs(t, err, session.ErrSuperseded)
		}
	})
}

func TestAConflictIsRememberedToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{})
		id := session.Identity{Session: openSession(t, s), Number: 1}
		command := kv.Put("k", nil).IfVersion(77)
		first, err := s.DoOnce(t.Context(), id, command)
		require.NoError(t, err)
		require.Equal(t, kv.Result{Status: kv.Conflict}, first)
		put(t, s, "k", "v")
		again, err := open(t, d.killed(), durable.StoreConfig{}).DoOnce(t.Context(), id, command)
		require.NoError(t, err)
		require.Equal(t, first, again)
	})
}

func TestNamesOfSessionsAreNotIssuedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newMemory()
		issued := map[session.ID]bool{}
		for range 3 {
			s := open(t, d, durable.StoreConfig{})
			for range 3 {
				issued[openSession(t, s)] = true
			}
			require.NoError(t, s.Close())
		}
		require.Len(t, issued, 9)
	})
}

// A power failure loses client a's session. Client b's new session must get a different name, and a's
// retry must be refused as forgotten.
func TestASessionThatIsLostWithThePowerIsNotOpenedForAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{SyncEvery: -1})
		a := session.Identity{Session: openSession(t, s), Number: 1}
		_, err := s.DoOnce(t.Context(), a, kv.Put("k", []byte("of a")))
		require.NoError(t, err)

		s = open(t, d.powerless(), durable.StoreConfig{SyncEvery: -1})
		b := session.Identity{Session: openSession(t, s), Number: 1}
		require.NotEqual(t, a.Session, b.Session)
		_, err = s.DoOnce(t.Context(), a, kv.Put("k", []byte("of a")))
		require.ErrorIs(t, err, session.ErrForgotten)
		first, err := s.DoOnce(t.Context(), b, kv.Put("k", []byte("of b")))
		require.NoError(t, err)
		require.Equal(t, "of b", get(t, s, "k"))
		again, err := s.DoOnce(t.Context(), b, kv.Put("k", []byte("of b")))
		require.NoError(t, err)
		require.Equal(t, first, again)
	})
}

func TestAForgottenSessionIsRefusedWithoutTroublingTheDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newMemory()
		s := open(t, d, durable.StoreConfig{})
		before := d.count("append")
		_, err := s.DoOnce(t.Context(), session.Identity{Session: "nobody-1", Number: 1}, kv.Put("k", nil))
		require.ErrorIs(t, err, session.ErrForgotten)
		require.Equal(t, before, d.count("append"))
		require.Empty(t, get(t, s, "k"))
	})
}

// someRequests returns n random requests. They use few keys, sessions and numbers, so that they collide.
func someRequests(r *rand.Rand, n int) (batch []machine.Request) {
	for range n {
		key := fmt.Sprint("k", r.IntN(4))
		c := []kv.Command{
			kv.Put(key, fmt.Append(nil, r.Int())), kv.Delete(key), kv.Put(key, nil).IfAbsent(),
		}[r.IntN(3)]
		switch r.IntN(4) {
		case 0:
			batch = append(batch, machine.Request{OpenSession: true, Tag: 1 + r.Uint64N(12)})
		case 1:
			batch = append(batch, machine.Request{Command: c})
		default:
			id := session.Identity{Session: name(1 + r.Uint64N(12)), Number: uint64(1 + r.IntN(5))}
			batch = append(batch, machine.Request{Identity: id, Command: c})
		}
	}
	return batch
}

// name returns the name of the session with a tag.
func name(tag uint64) session.ID { return session.ID("inc-" + strconv.FormatUint(tag, 36)) }

// answers returns everything that can be read from an engine, as text, so that two engines can be compared.
func answers(e *durable.Engine) []string {
	stats := e.Stats()
	all := []string{fmt.Sprint(e.Scan(kv.Range{}), stats.Keys, stats.Sessions, stats.Last)}
	for tag := range uint64(30) {
		for number := range 6 {
			id := session.Identity{Session: name(tag), Number: uint64(number)}
			r, fresh, err := e.Answer(id)
			all = append(all, fmt.Sprint(id, r, fresh, err))
		}
	}
	return all
}

// A replay must also restore the session table: which sessions were evicted, and the others' last
// answers.
func TestReplayGivesTheSameStore(t *testing.T) {
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 4))
		d := newMemory()
		c := durable.Config{Sessions: 4, Incarnation: "inc", Journal: journal.Config{SegmentSize: 2000}}
		e := openEngine(t, d, c)
		for range 20 {
			batch := someRequests(r, 1+r.IntN(8))
			got, err := e.Commit(batch)
			require.NoError(t, err)
			require.Len(t, got, len(batch))
		}
		require.Equal(t, 4, e.Stats().Sessions)
		want := answers(e)
		require.NoError(t, e.Close())
		for range 2 {
			e := openEngine(t, d, durable.Config{})
			require.Equal(t, want, answers(e), "seed %d", seed)
			require.NoError(t, e.Close())
		}
	}
}
