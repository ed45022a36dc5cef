package rebalance_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// backup is a copy of a group's directory.
type backup struct {
	keys *tree.Frozen
	last kv.Version
}

func (s *store) backUp(group string) backup { return backup{s.maps[group].Freeze(), s.last[group]} }

func (s *store) restore(group string, b backup) {
	s.maps[group], s.last[group] = rebalance.NewMap(b.keys.Thaw()), b.last
}

// compare lets a group see the states of all groups, and reports whether it logged anything.
func (s *store) compare(group string) bool {
	var states []rebalance.State
	for _, name := range names {
		states = append(states, s.maps[name].State)
	}
	r, due := rebalance.Compare(s.maps[group].State, states)
	if due {
		s.change(group, r.Record())
	}
	return due
}

func (s *store) accept(group string) kv.Result {
	r, err := rebalance.CheckRejoin(s.maps[group].State, s.ask)
	require.NoError(s.t, err)
	return s.change(group, r.Record())
}

// valuesOf returns every value that a group stores, whether or not a client can reach it.
func (s *store) valuesOf(group string) map[string]bool {
	values := map[string]bool{}
	for it := range s.maps[group].From("") {
		if it.Key != "\xff" {
			values[string(it.Value)] = true
		}
	}
	return values
}

var (
	someKeys  = []string{"b", "e", "h", "k", "n", "q", "t", "w"}
	sixPhases = []rebalance.Phase{rebalance.Plan, rebalance.Freeze, rebalance.Copy, rebalance.Take, rebalance.Drop, rebalance.Done}
)

// randomMoves writes keys, and runs up to n phases of random moves. It calls the function after when each
// phase is done.
func (s *store) randomMoves(dice *rand.Rand, n int, after func()) {
	next := 0
	for i := range n {
		key := someKeys[dice.IntN(len(someKeys))]
		if len(s.serversOf(key)) > 0 {
			s.put(key, fmt.Sprint("value ", i))
		}

		first := s.maps["a"].State
		g, r := first.ShardMap.Groups[0], rebalance.Request{Move: first.Move.Number(), Do: sixPhases[next]}
		if next == 0 {
			r.Move, r.Group, r.From, r.At = first.ShardMap.Number+1, names[1+dice.IntN(len(names)-1)], key, "here"
		} else {
			g = first.Move.Where(r.Do)
		}
		if err := s.send(g, r); err != nil {
			require.Zero(s.t, next, "only a plan may make no sense: %v", err)
			continue
		}
		next = (next + 1) % len(sixPhases)
		after()
	}
}

func TestAGroupThatRemembersEverythingHasMissedNothing(t *testing.T) {
	for seed := range uint64(50) {
		s, dice := newStore(t, "", "m"), rand.New(rand.NewPCG(seed, 0))
		var earlier []rebalance.State // reports may be out of date
		s.randomMoves(dice, 40, func() {
			for _, name := range names {
				earlier = append(earlier, s.maps[name].State)
			}
			for _, name := range names {
				r, due := rebalance.Compare(s.maps[name].State, earlier)
				require.False(t, due, "seed %d, group %s: %+v", seed, name, r)
			}
		})
	}
}

func TestAnyGroupMayGoBackToAnyPoint(t *testing.T) {
	warned := 0
	for seed := range uint64(1500) {
		s, dice := newStore(t, "", "m"), rand.New(rand.NewPCG(seed, 0))
		victim := names[dice.IntN(len(names))]
		backups := []backup{s.backUp(victim)}
		s.randomMoves(dice, 1+dice.IntN(40), func() { backups = append(backups, s.backUp(victim)) })
		s.restore(victim, backups[dice.IntN(len(backups))])
		had, shardMap := s.valuesOf(victim), s.maps[victim].State.ShardMap

		for _, name := range names {
			require.False(t, s.compare(name) && name != victim, "seed %d: %s has forgotten nothing", seed, name)
		}
		require.False(t, s.compare(victim), "seed %d: once is enough", seed)
		require.Equal(t, shardMap, s.maps[victim].State.ShardMap, "seed %d: nobody has typed rejoin", seed)
		for _, key := range someKeys {
			require.LessOrEqual(t, len(s.serversOf(key)), 1, "seed %d, key %s", seed, key)
		}

		if s.maps[victim].State.Warning() != "" {
			warned++
			require.Equal(t, kv.Done, s.accept(victim).Status)
			s.restart(victim)
		}
		require.Equal(t, had, s.valuesOf(victim), "seed %d", seed)
		require.False(t, s.compare(victim), "seed %d: it has caught up", seed)

		if first := s.maps["a"].State; first.Moving() {
			require.NoError(t, rebalance.Finish(first.Move, s.send), "seed %d", seed)
		}
		for _, key := range someKeys {
			require.Equal(t, []string{s.maps["a"].State.ShardMap.Owner(key).Name}, s.serversOf(key), "seed %d, key %s", seed, key)
		}
		s.randomMoves(dice, 12, func() {})
	}
	require.Greater(t, warned, 100)
}

// The destination has already copied the keys. If the restored source froze them again, the destination would
// take its older copy, and lose the later write.
func TestASourceThatHasForgottenItsFreezeDoesNotFreezeAgain(t *testing.T) {
	s := newStore(t, "", "m")
	s.put("nina", "copied")
	before := s.backUp("b")
	m := s.plan("b", "p", rebalance.Freeze, rebalance.Copy)
	s.restore("b", before)
	s.put("nina", "acknowledged")

	require.ErrorContains(t, rebalance.Finish(m, s.send), `group "b" has gone back in time`)
	require.True(t, s.compare("b"))
	s.accept("b")
	require.Equal(t, "acknowledged", string(s.maps["b"].SetAside(0)[0].Value))
}

func TestNoMoveBeginsWhileAGroupHasForgottenAnother(t *testing.T) {
	for _, victim := range []string{"a", "b", "c"} {
		s := newStore(t, "", "g", "m", "t")
		before := s.backUp(victim)
		s.move("c", "k")
		s.restore(victim, before)

		first := s.maps["a"].State.ShardMap
		err := s.send(first.Groups[0], rebalance.Request{Move: first.Number + 1, Do: rebalance.Plan, Group: "d", From: "w"})
		require.ErrorContains(t, err, fmt.Sprintf("group %q has gone back in time", victim))
	}
}

func TestARejoinWaitsForAPreparedTransaction(t *testing.T) {
	s := newStore(t, "", "m")
	share := twophase.Write("nina")
	s.change("b", twophase.Request{ID: "T", Do: twophase.Prepare, Primary: "a", Txn: &share}.Record())
	before := s.backUp("b")
	abort := twophase.Request{ID: "T", Do: twophase.Abort}.Record()
	s.change("b", abort)
	s.move("b", "p")
	s.restore("b", before)

	require.True(t, s.compare("b"))
	require.True(t, twophase.WasDeferred(s.accept("b")))
	s.change("b", abort)
	require.Equal(t, kv.Done, s.accept("b").Status)
}

func TestKeysThatWereSetAsideComeInPages(t *testing.T) {
	s := newStore(t, "", "m")
	for i := range rebalance.MaxKeys + 5 {
		s.put(fmt.Sprint("n", i), "v")
	}
	before := s.backUp("b")
	s.move("b", "p")
	s.move("b", "p")
	s.restore("b", before)
	s.compare("b")
	s.accept("b")

	b := s.maps["b"]
	require.Equal(t, []int{0, rebalance.MaxKeys, 5}, []int{b.Len(), len(b.SetAside(0)), len(b.SetAside(rebalance.MaxKeys))})
}

func TestANoteStaysWhileAnyGroupMayRememberTheMove(t *testing.T) {
	s := newStore(t, "", "g", "m", "t")
	copies := map[string]backup{}
	for _, name := range names {
		copies[name] = s.backUp(name)
	}
	s.move("c", "k") // moves keys from b to c
	s.restore("b", copies["b"])
	require.True(t, s.compare("b"))
	s.restore("a", copies["a"])
	require.False(t, s.compare("b"), "c remembers")

	s.restore("c", copies["c"])
	_, due := rebalance.Compare(s.maps["b"].State, []rebalance.State{s.maps["a"].State, s.maps["c"].State})
	require.False(t, due, "d has not answered")
	require.True(t, s.compare("b"))
	require.Empty(t, s.maps["b"].State.Warning())
}

// The file is group b's log. If its Rejoin entries lack "return", as in older releases, a quarantined key
// stays quarantined.
func TestStoredRejoinsKeepTheirMeaning(t *testing.T) {
	log, err := os.ReadFile("testdata/rejoins.txt")
	require.NoError(t, err)
	for _, returns := range []bool{true, false} {
		s := &store{t, map[string]*rebalance.Map{"b": rebalance.NewMap(tree.New())}, map[string]kv.Version{}}
		for record := range strings.Lines(string(log)) {
			if !returns {
				record = strings.Replace(record, `,"return":true`, "", 1)
			}
			require.Equal(t, kv.Done, s.change("b", []byte(record)).Status, record)
		}

		b := s.maps["b"]
		var aside []string
		for _, it := range b.SetAside(0) {
			aside = append(aside, it.Key)
		}
		require.Empty(t, b.State.Warning())
		require.Equal(t, returns, b.Get("harry").Exists())
		require.Equal(t, map[bool][]string{true: {"dora"}, false: {"dora", "harry"}}[returns], aside)
		require.Len(t, aside, b.State.Aside)
	}
}

func TestANoteStaysWhileAGroupThatTheCopyNeverKnewRemembersTheMove(t *testing.T) {
	s := newStore(t, "", "m")
	a, b := s.backUp("a"), s.backUp("b")
	s.move("c", "t")
	s.restore("b", b)
	require.True(t, s.compare("b"))
	s.restore("a", a)
	require.False(t, s.compare("b"))
}
