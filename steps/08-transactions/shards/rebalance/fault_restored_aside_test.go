package rebalance_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// asideIn returns the keys that a group has quarantined.
func (s *store) asideIn(group string) (keys []string) {
	for _, it := range s.maps[group].SetAside(0) {
		keys = append(keys, it.Key)
	}
	require.Len(s.t, keys, s.maps[group].State.Aside)
	return keys
}

func TestGroupsThatAreRestoredOneByOneEndUpAsInTheBackup(t *testing.T) {
	s := newStore(t, "", "m", "t")
	s.put("rita", "1")
	a, b, c := s.backUp("a"), s.backUp("b"), s.backUp("c")
	s.move("c", "r")
	s.move("c", "p")

	s.restore("b", b)
	require.True(t, s.compare("b"))
	s.restore("a", a)
	require.True(t, s.compare("a")) // none of its keys is disputed
	s.restore("c", c)
	for _, name := range names {
		s.compare(name)
		require.Empty(t, s.maps[name].State.Warning())
	}
	require.Equal(t, []string{"b"}, s.serversOf("rita"))
}

func TestARejoinWithdrawsAVoidWarning(t *testing.T) {
	s := newStore(t, "", "m")
	a, b := s.backUp("a"), s.backUp("b")
	s.move("b", "p")
	s.restore("a", a)
	require.True(t, s.compare("a"))
	s.restore("b", b)

	s.accept("a")
	require.Empty(t, s.maps["a"].State.Warning())
	require.Equal(t, []string{"b"}, s.serversOf("nina"))
}

func TestAGroupOfAnotherStoreDoesNotVoidAWarning(t *testing.T) {
	s := newStore(t, "", "m")
	a := s.backUp("a")
	s.move("b", "p")
	s.restore("a", a)
	require.True(t, s.compare("a"))
	s.maps["b"].State.ShardMap.Store = "another"
	s.maps["b"].State.Move.ShardMap.Store = "another"

	_, err := rebalance.CheckRejoin(s.maps["a"].State, s.ask)
	require.ErrorContains(t, err, `group "b" may know of move 1, but runs on the directories of another store`)
}

func TestAMoveBringsBackNoKeyThatWasSetAside(t *testing.T) {
	s := newStore(t, "", "m")
	s.put("nina", "old")
	s.put("otto", "old")
	b := s.backUp("b")
	s.move("b", "p")
	s.restore("b", b)
	require.True(t, s.compare("b"))
	s.accept("b")
	s.apply("a", kv.Delete("nina"))
	s.put("otto", "new")

	s.move("b", "m")
	require.False(t, s.maps["b"].Get("nina").Exists())
	require.Equal(t, "new", string(s.maps["b"].Get("otto").Value))
	require.Equal(t, []string{"nina", "otto"}, s.asideIn("b"))
}

func TestARejoinBringsBackNoKeyThatItsStoreMayHaveDeleted(t *testing.T) {
	s := newStore(t, "", "m")
	s.put("nina", "old")
	b := s.backUp("b")
	s.move("b", "p")
	s.restore("b", b)
	require.True(t, s.compare("b"))
	s.accept("b")
	s.apply("a", kv.Delete("nina"))

	b = s.backUp("b")
	s.move("b", "m")
	s.restore("b", b)
	require.True(t, s.compare("b"))
	s.accept("b")
	require.Equal(t, []string{"b"}, s.serversOf("nina"))
	require.False(t, s.maps["b"].Get("nina").Exists())
	require.Equal(t, []string{"nina"}, s.asideIn("b"))
}

// The file is group b's log. The group quarantines dora in store ONE, and a move gives it her range back. Then
// it joins store TWO, which quarantines harry, and returns to ONE. Without the flag "leave_aside", the log is
// what an older release would have written.
func TestStoredEntriesLeaveKeysAsideOnlyIfTheySaySo(t *testing.T) {
	log, err := os.ReadFile("testdata/leave-aside.txt")
	require.NoError(t, err)
	for flag, want := range map[string][]string{
		`,"leave_aside":true`: {"", "", "dora", "dora", "dora harry", "dora"},
		"":                    {"", "", "dora", "", "dora harry", ""},
	} {
		s := &store{t, map[string]*rebalance.Map{"b": rebalance.NewMap(tree.New())}, map[string]kv.Version{}}
		var lists []string
		for record := range strings.Lines(strings.ReplaceAll(string(log), `,"leave_aside":true`, flag)) {
			require.Equal(t, kv.Done, s.change("b", []byte(record)).Status, record)
			lists = append(lists, strings.Join(s.asideIn("b"), " "))
		}
		require.Equal(t, want, lists)
		require.True(t, s.maps["b"].Get("harry").Exists())
		require.Equal(t, flag == "", s.maps["b"].Get("dora").Exists())
	}
}

// The file is group b's log, written by an older release. The group quarantines dora and harry in store ONE,
// and then gets their range in store TWO by a move. Then it returns to ONE, where it gets harry's range at
// once, and dora's by a second rejoin.
func TestKeysThatWereSetAsideReturnOnlyInTheirOwnStore(t *testing.T) {
	log, err := os.ReadFile("testdata/labels.txt")
	require.NoError(t, err)
	s := &store{t, map[string]*rebalance.Map{"b": rebalance.NewMap(tree.New())}, map[string]kv.Version{}}
	var lists []string
	for record := range strings.Lines(string(log)) {
		require.Equal(t, kv.Done, s.change("b", []byte(record)).Status, record)
		s.restart("b")
		lists = append(lists, strings.Join(s.asideIn("b"), " "))
	}
	require.Equal(t, []string{"", "", "dora harry", "dora harry", "dora", "dora", ""}, lists)
	require.Equal(t, 2, s.maps["b"].Len())
}

// Older releases wrote Rejoin entries without "wait". If no key is disputed, such an entry must still make the
// group catch up at once.
func TestAStoredNoteKeepsItsMeaning(t *testing.T) {
	for _, wait := range []bool{true, false} {
		s := newStore(t, "", "m", "t")
		before := s.backUp("a")
		s.move("c", "r")
		s.restore("a", before)
		r, _ := rebalance.Compare(s.maps["a"].State, []rebalance.State{s.maps["c"].State})
		r.Wait = wait
		s.change("a", r.Record())
		require.Equal(t, wait, s.maps["a"].State.Warning() != "")
	}
}

// Older releases did not compare moves, and wrote Rejoin entries without "other_move". If the group had just
// made its own move with the same number, such an entry changed nothing, and clients went on writing. A replay
// must keep their writes.
func TestAStoredNoteAboutAnotherMoveKeepsItsMeaning(t *testing.T) {
	for _, isOld := range []bool{true, false} {
		s := newStore(t, "", "m", "t")
		a, b := s.backUp("a"), s.backUp("b")
		s.move("b", "g")
		forgotten := s.maps["b"].State
		s.restore("a", a)
		s.restore("b", b)
		s.move("b", "p")

		r, due := rebalance.Compare(s.maps["a"].State, []rebalance.State{forgotten})
		require.True(t, due)
		record := string(r.Record())
		if isOld {
			record = strings.Replace(record, `,"other_move":true`, "", 1)
		}
		s.change("a", []byte(record))
		require.Equal(t, isOld, s.apply("a", kv.Put("hal", []byte("100"))).Status == kv.Done, record)
	}
}
