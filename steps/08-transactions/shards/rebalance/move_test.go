package rebalance_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

func TestAMoveIsSmallWhateverArrivesAfterItsPlan(t *testing.T) {
	most := rebalance.MaxKeys
	for _, c := range []struct {
		group, goal, prefix string
		keys, size          int
		moves               []int
	}{
		{"b", "p", "n", most * 5 / 2, 1, []int{most, most, most / 2}},
		{"b", "c", "d", most * 5 / 2, 1, []int{most, most, most / 2}},
		{"c", "t", "x", most + 1, 1, []int{most, 1}},
		{"b", "p", "n", most, 1, []int{most}},
		{"b", "p", "n", 5, rebalance.MaxBytes * 2 / 5, []int{2, 2, 1}},
		{"b", "c", "d", 2, kv.MaxValue, []int{1, 1}},
	} {
		s := newStore(t, "", "m")
		first := s.plan(c.group, c.goal)
		versions := map[string]kv.Version{}
		for i := range c.keys {
			key := fmt.Sprint(c.prefix, i)
			versions[key] = s.put(key, strings.Repeat("v", c.size))
		}

		require.NoError(t, rebalance.Finish(first, s.send))
		moves := []int{s.maps["a"].State.Move.Keys}
		for s.maps["a"].State.ShardMap.Share(c.group).From != c.goal {
			moves = append(moves, s.move(c.group, c.goal).Keys)
		}
		require.Equal(t, c.moves, moves)
		require.Zero(t, s.maps[first.Source].Len())
		for key, v := range versions {
			require.Equal(t, v, s.maps[first.Destination].Get(key).Version)
		}
	}
}

func TestKeysInTransitAreHidden(t *testing.T) {
	s := newStore(t, "", "m")
	s.put("nina", "1")
	before := s.maps["b"].KeepSnapshot()
	s.plan("b", "p", rebalance.Freeze, rebalance.Copy)

	require.Empty(t, s.serversOf("nina"))
	require.Nil(t, s.maps["b"].At(before))
	for _, name := range []string{"a", "b"} {
		m := s.maps[name]
		require.Len(t, m.InTransit(), 1)
		require.Zero(t, m.Len())
		require.Empty(t, twophase.Scan(m, kv.Range{}).Items)
		require.True(t, twophase.WasDeferred(s.apply(name, kv.Put("nina", nil))))
	}
}

// After the scan, one key is deleted and an older one moves in. Neither the number of keys nor their versions
// show that the range has changed, but the transaction must still conflict.
func TestARangeDoesNotSurviveAMove(t *testing.T) {
	s := newStore(t, "", "m")
	s.put("nina", "1")
	s.put("alice", "1")
	scanned := mvcc.Txn{At: s.put("alice", "2"), Ranges: []mvcc.Range{{Count: 1}}}
	require.Equal(t, kv.Done, s.change("a", scanned.Record()).Status)

	s.apply("a", kv.Delete("alice"))
	s.move("b", "p")
	require.Equal(t, kv.Conflict, s.change("a", scanned.Record()).Status)
	require.NotNil(t, s.maps["a"].Conflict(scanned))
}

func TestOlderDataJoinsOnlyIfItsKeysFit(t *testing.T) {
	j := rebalance.Join{Group: "b", ShardMap: newStore(t, "", "m", "t").maps["b"].State.ShardMap}
	for key, fits := range map[string]bool{"alice": false, "m": true, "szz": true, "t": false, "zoe": false} {
		for _, prepared := range []bool{false, true} {
			s := newStore(t, "")
			s.maps["b"] = rebalance.NewMap(tree.New())
			s.apply("b", kv.Put("nina", nil))
			if need := twophase.Write(key); prepared {
				s.part("b", twophase.Request{ID: "T", Do: twophase.Prepare, Primary: "a", Txn: &need})
			} else {
				s.apply("b", kv.Put(key, nil))
			}

			if stray, found := s.maps["b"].Stray(j); !fits {
				require.True(t, found)
				require.Equal(t, key, stray)
			}
			require.Equal(t, fits, s.change("b", j.Record()).Status == kv.Done, key)
			require.Equal(t, fits, s.maps["b"].State.Joined())
		}
	}
}

// testdata/log.txt has the records of a move, each after the name of its group. testdata/state.json is a's
// stored State afterwards. Neither file may ever change.
func TestStoredRecordsKeepTheirMeaning(t *testing.T) {
	log, err := os.ReadFile("testdata/log.txt")
	require.NoError(t, err)
	s := &store{t, map[string]*rebalance.Map{"a": rebalance.NewMap(tree.New()), "b": rebalance.NewMap(tree.New())}, map[string]kv.Version{}}
	for line := range strings.Lines(string(log)) {
		group, record, _ := strings.Cut(strings.TrimSpace(line), " ")
		require.Equal(t, kv.Done, s.change(group, []byte(record)).Status, line)
	}
	require.Equal(t, kv.Item{Key: "nina", Value: []byte("100"), Version: 5}, s.maps["a"].Get("nina"))
	require.Zero(t, s.maps["b"].Len())
	require.Equal(t, kv.Version(9), s.apply("a", kv.Put("nina", nil)).Version)

	state, err := os.ReadFile("testdata/state.json")
	require.NoError(t, err)
	snapshot := tree.New()
	snapshot.Write(8, kv.Put("\xff", state))
	require.Equal(t, s.maps["a"].State, rebalance.NewMap(snapshot).State)
}

func TestARecordFromALaterVersionStopsTheNode(t *testing.T) {
	for _, record := range []string{`move {"do":"split"}`, `move {"do":"plan","new":1}`, `join {"new":1}`} {
		_, err := rebalance.NewMap(tree.New()).Change(2, []byte(record))
		require.ErrorIs(t, err, machine.ErrRecord)
	}
}

// BenchmarkMove moves a thousand keys to and fro. The requested split point lies beyond all the other keys. If
// any phase looked at them, the run with a million keys would be much slower than the run with a thousand.
func BenchmarkMove(b *testing.B) {
	for _, keys := range []int{1000, 1_000_000} {
		b.Run(fmt.Sprint(keys, " keys"), func(b *testing.B) {
			s := newStore(b, "", "m")
			for i := range keys {
				s.apply("b", kv.Put(fmt.Sprintf("n%07d", i), []byte("value")))
			}
			for b.Loop() {
				require.Equal(b, 1000, s.move("b", "z").Keys)
				require.Equal(b, 1000, s.move("b", "m").Keys)
			}
		})
	}
}

func TestAMoverThatWasOvertakenHasNothingLeftToDo(t *testing.T) {
	s := newStore(t, "", "m")
	first := s.move("b", "p")
	s.move("b", "t")
	require.NoError(t, rebalance.Finish(first, s.send), "move 2 has begun, so move 1 is finished")
}

func TestASilentGroupIsNotTakenForAMissingPhase(t *testing.T) {
	s := newStore(t, "", "m")
	s.plan("b", "p", rebalance.Freeze)

	silence := func(rebalance.Group, bool) (rebalance.Report, error) { return rebalance.Report{}, kv.ErrOverloaded }
	_, err := rebalance.Check(s.maps["a"].State, rebalance.Request{Move: 1, Do: rebalance.Copy}, silence)
	require.ErrorIs(t, err, kv.ErrOverloaded, "the freeze has happened, so the mover must not hear that the copy is too early")
}
