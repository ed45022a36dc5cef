package partition_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
)

// mortal wraps a group to simulate a client that dies at the request that counts *left down to 0. It dies
// before that request arrives or, if late is set, before the answer does.
type mortal struct {
	partition.Remote
	left *int
	late bool
}

func (g mortal) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	*g.left--
	if *g.left < 0 || *g.left == 0 && !g.late {
		return 0, kv.ErrUnknown
	}
	v, err := g.Remote.Post(ctx, path, what)
	if *g.left == 0 {
		return 0, kv.ErrUnknown
	}
	return v, err
}

func TestACoordinatorMayDieAtEveryPoint(t *testing.T) {
	for n := 1; n <= 8; n++ {
		for _, late := range []bool{false, true} {
			s := open(t, "", "acct-b", "acct-c")
			give(t, s, "acct-a", "acct-b", "acct-c")
			left := n
			dying := s.through(t, func(g *memory) partition.Remote { return mortal{g, &left, late} })
			_, err := txn.Run(t.Context(), dying, txn.Serializable, func(tx kv.Store) error {
				return errors.Join(move(t.Context(), "acct-a", "acct-b", 30)(tx), move(t.Context(), "acct-a", "acct-c", 30)(tx))
			})
			// The next client sees all of the transaction or none of it, and is not blocked.
			nothing, all := []int{100, 100, 100}, []int{40, 130, 130}
			got := values(t, s, "acct-a", "acct-b", "acct-c")
			switch {
			case errors.Is(err, kv.ErrUnknown):
				require.Contains(t, [][]int{nothing, all}, got)
			case err != nil:
				require.Equal(t, nothing, got, "%v", err)
			default:
				require.Equal(t, all, got)
			}
			require.Equal(t, 300, total(t, s))
		}
	}
}

// deaf wraps a group that never answers one kind of two-phase commit request. If heard is set, the group still
// applies the request.
type deaf struct {
	partition.Remote
	to    string // the kind of request: an action, or "commit at the primary"
	heard bool
}

func (g deaf) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	p := what.(twophase.Request)
	kind := string(p.Do)
	if p.Do == twophase.Commit && p.Txn != nil {
		kind += " at the primary"
	}
	if kind != g.to {
		return g.Remote.Post(ctx, path, what)
	}
	if g.heard {
		g.Remote.Post(ctx, path, what)
	}
	return 0, kv.ErrUnknown
}

func TestSilenceIsNoAnswer(t *testing.T) {
	for _, c := range []struct {
		to      string
		heard   bool
		unknown bool
		then    []int
	}{
		{"prepare", false, false, []int{100, 100}}, // the coordinator must not go on to commit
		{"prepare", true, false, []int{100, 100}},
		{"commit at the primary", false, true, []int{100, 100}},
		{"commit at the primary", true, true, []int{90, 110}}, // the participant must not abort
		{"commit", false, false, []int{90, 110}},
	} {
		s := open(t, "", "b")
		give(t, s, "a", "b")
		hard := s.through(t, func(g *memory) partition.Remote { return deaf{g, c.to, c.heard} })
		_, err := txn.Run(t.Context(), hard, txn.Serializable, move(t.Context(), "a", "b", 10))
		require.Equal(t, c.unknown, errors.Is(err, kv.ErrUnknown), "%+v: %v", c, err)
		require.Equal(t, c.then, values(t, s, "a", "b"), "%+v", c)
	}
}

// The groups have no common read timestamp, so the commit has to check that the reads were all true at once.
func TestWhoOnlyReadsIsToldOfAMixture(t *testing.T) {
	s := open(t, "", "b")
	give(t, s, "a", "b")
	for _, level := range []txn.Level{txn.Serializable, txn.Snapshot} {
		x := txn.Begin(s, level)
		_, err := x.Get(t.Context(), "a")
		require.NoError(t, err)
		_, err = txn.Run(t.Context(), s, level, move(t.Context(), "a", "b", 10))
		require.NoError(t, err)
		_, err = x.Get(t.Context(), "b")
		require.NoError(t, err)
		_, err = x.Commit(t.Context())
		_, conflict := errors.AsType[*mvcc.Conflict](err)
		require.True(t, conflict, "%v", err)
	}
}

func TestMoneyIsNeitherMadeNorLost(t *testing.T) {
	s := open(t, "", "acct-3")
	give(t, s, "acct-0", "acct-1", "acct-2", "acct-3", "acct-4", "acct-5")
	var w sync.WaitGroup
	for c := range 8 {
		w.Go(func() {
			for i := range 100 {
				_, err := txn.Run(t.Context(), s, txn.Level(i%2), move(t.Context(), fmt.Sprint("acct-", (c+i)%6), fmt.Sprint("acct-", (c+i*i+1)%6), 1+i%7))
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	for range 30 {
		require.Equal(t, 600, total(t, s))
	}
	w.Wait()
	require.Equal(t, 600, total(t, s))
}

// A transaction that stays within one group costs one entry there and none elsewhere.
func TestAGroupHearsOnlyOfWhatConcernsIt(t *testing.T) {
	s := open(t, "", "b")
	give(t, s, "a1", "a2")
	require.EqualValues(t, 1, s.each[0].m.Applied())
	require.Equal(t, []int{100, 100}, values(t, s, "a1", "a2"))
	_, err := txn.Run(t.Context(), s, txn.Serializable, move(t.Context(), "a1", "a2", 1))
	require.NoError(t, err)
	require.EqualValues(t, 2, s.each[0].m.Applied())
	require.Zero(t, s.each[1].m.Applied())
}

// Blind writes (puts and deletes without a read) must work across groups just as they do in one group.
func TestWhatIsWrittenBlindlyArrives(t *testing.T) {
	s := open(t, "", "m")
	give(t, s, "a", "b", "x", "y", "z")
	_, err := txn.Run(t.Context(), s, txn.Serializable, func(tx kv.Store) (err error) {
		for _, c := range []kv.Command{kv.Put("a", []byte("1")), kv.Put("z", nil), kv.Delete("z"), kv.Delete("y"), kv.Put("y", []byte("2"))} {
			_, bad := tx.Do(t.Context(), c)
			err = errors.Join(err, bad)
		}
		return err
	})
	require.NoError(t, err)
	require.Equal(t, []int{1, 100, 100, 2, 0}, values(t, s, "a", "b", "x", "y", "z"))
	require.False(t, s.each[1].m.Get("z").Exists())
	require.Zero(t, len(s.each[1].m.Open)+s.each[0].m.Map.Len()-s.each[0].m.Len(), "nothing is left behind")
}

// A scan returns the same pages as one large map would, wherever the split points are.
func TestScansCrossSplitPoints(t *testing.T) {
	for _, splitPoints := range [][]string{{""}, {"", "b"}, {"", "a", "b", "b1", "b2", "c"}, {"", "b11"}} {
		s, one := open(t, splitPoints...), open(t, "")
		keys := []string{"a1", "a2", "b", "b1", "b11", "b2", "c1"}
		give(t, s, keys...)
		give(t, one, keys...)
		scan := func(s txn.Store, r kv.Range) (said string) {
			p, err := s.ReadSnapshot().Scan(t.Context(), r)
			require.NoError(t, err)
			for _, it := range p.Items {
				said += it.Key + " "
			}
			return fmt.Sprint(said, p.More)
		}
		for _, prefix := range []string{"", "a", "b", "b1", "b3", "c", "d"} {
			for _, after := range append(keys, "", "0", "b3", "z") {
				for limit := range 9 {
					r := kv.Range{Prefix: prefix, After: after, Limit: limit}
					require.Equal(t, scan(one, r), scan(s, r), "%q: %+v", splitPoints, r)
				}
			}
		}
	}
}

// The range ends before it begins, so it overlaps no group. A transaction that read nothing else must still commit.
func TestARangeMayEndBeforeItBegins(t *testing.T) {
	x := txn.Begin(open(t, "", "m"), txn.Serializable)
	_, err := x.Scan(t.Context(), kv.Range{Prefix: "a", After: "z"})
	require.NoError(t, err)
	_, err = x.Commit(t.Context())
	require.NoError(t, err)
}

func TestAMapOfPartitionsMustMakeSense(t *testing.T) {
	file := filepath.Join(t.TempDir(), "groups.json")
	for text, good := range map[string]bool{
		`[{"name": "a", "from": "", "at": "http://x:1"}]`:                                                true,
		`[{"name": "a", "at": "http://x:1"}, {"name": "b", "from": "m", "at": "http://y:1,http://y:2"}]`: true,
		`{"name": ""}`:                                false,
		`[{"name": "a", "From": ""}]`:                 false,
		`[{"name": "a", "from": "b"}]`:                false,
		`[{"name": "a"}, {"name": "b"}]`:              false,
		`[{"name": "a"}, {"name": "a", "from": "m"}]`: false,
		`[{"name": "a"}, {"name": "b", "from": "m"}, {"name": "c", "from": "c"}]`: false,
	} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		_, err := partition.ReadGroups(file)
		require.Equal(t, good, err == nil, "%s: %v", text, err)
	}
}
