package twophase_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

const (
	prepare       = `{"id":"T","do":"prepare","primary":"a","txn":{"if":{"free":0},"put":{"k":"1"}}}`
	commitPrimary = `{"id":"T","do":"commit","txn":{"if":{"free":0},"put":{"k":"1"}}}`
	commit        = `{"id":"T","do":"commit"}`
	abort         = `{"id":"T","do":"abort"}`
	forget        = `{"id":"T","do":"forget"}`
)

// A delayed duplicate of any request must change nothing, however the transaction ended, and whether or not
// its conditions held.
func TestALateCopyChangesNothing(t *testing.T) {
	endings := [][]string{{prepare, commit}, {prepare, abort}, {prepare, forget}, {forget, prepare}, {commitPrimary, forget}, {abort, commitPrimary, forget}}
	for _, refused := range []bool{false, true} {
		for _, parts := range endings {
			l := newLog(t)
			if refused {
				l.put("free", "no")
			}
			for _, part := range parts {
				l.add(part)
			}
			l.add(`{"put":{"k":"later"},"delete":["free"]}`)

			before := slices.Collect(l.All())
			for _, part := range parts {
				l.add(part)
				require.Equal(t, before, slices.Collect(l.All()), "%q, then %s", parts, part)
			}
		}
	}
}

// The expected strings are what existing logs and snapshots hold, byte for byte, so they must not change.
func TestTheRecordsAndNotesOfParts(t *testing.T) {
	for _, c := range []struct {
		part              string
		numbered          bool
		record, txnRecord string
	}{
		{prepare, true, "2pc prepare 1:T 1:a numbered txn if 4:free 0 put 1:k 1:1", "2pc prepare 1:T 1:a numbered txn if 4:free 0 put 1:k 1:1"},
		{commitPrimary, false, "2pc commit 1:T 0: txn if 4:free 0 put 1:k 1:1", "committed c8cf5a2d4edfe37bf2ead51d802d6617"},
		{`{"id":"T","do":"commit","txn":{}}`, false, "2pc commit 1:T 0: txn", "committed 37d93cea6d2a179aff0ccf592f79f303"},
		{commit, false, "2pc commit 1:T 0:", ""},
		{abort, true, "2pc abort 1:T 0: numbered", "aborted ed81567f90e055f1d07ddc2b4a15fc8b"},
		{forget, true, "2pc forget 1:T 0: numbered", ""},
	} {
		p, err := twophase.Parse([]byte(c.part))
		require.NoError(t, err)
		p.Numbered = c.numbered
		require.Equal(t, c.record, string(p.Record()))

		l := newLog(t)
		require.Equal(t, kv.Done, l.add(c.record).Status)
		require.Equal(t, c.txnRecord, string(l.Get("\xffT").Value))
	}

	for _, record := range []string{
		"2pc ", "2pc ponder 1:T 0:", "2pc abort 0: 0:", "2pc abort 9:T 0:", "2pc abort 1:T", "2pc abort 1:T 0: txn",
		"2pc abort 1:T 0: urgent", "2pc prepare 1:T 1:a", "2pc commit 1:T 0: txn lock 1:k", "unasked txn",
	} {
		_, err := newLog(t).Change(1, []byte(record))
		require.ErrorIs(t, err, machine.ErrRecord, "%q", record)
	}
}

// A replay must give entries marked by MarkUnasked the same results as the first run, so the behaviour tested
// here must never change.
func TestAnUnaskedEndIsDeferredOnlyByAPrepare(t *testing.T) {
	const hold = `{"id":"T","do":"hold","txn":{"if":{"k":0}}}`
	for _, do := range []string{"abort", "forget", "commit"} {
		for _, earlier := range []string{`{"put":{"k":"0"}}`, prepare, hold, commitPrimary, abort} {
			plain, marked := newLog(t), newLog(t)
			plain.add(earlier)
			marked.add(earlier)
			record := "2pc " + do + " 1:T 0:"

			got, err := marked.Change(marked.Applied()+1, []byte("unasked "+record))
			require.NoError(t, err)
			if earlier == prepare {
				require.True(t, twophase.WasDeferred(got), do)
			} else {
				require.Equal(t, plain.add(record), got, "%s after %s", do, earlier)
			}
			require.Equal(t, slices.Collect(plain.All()), slices.Collect(marked.All()), "%s after %s", do, earlier)
			require.Equal(t, plain.Open, marked.Open)
		}
	}
}

func drawTxn(r *rand.Rand) mvcc.Txn {
	key := func() string { return []string{"a", "a\x00", "ab", "abc", "b", "ba", "c", "ÿ"}[r.IntN(8)] }
	bound := func() string { return []string{"", key()}[r.IntN(2)] }
	return []mvcc.Txn{
		{If: map[string]kv.Version{key(): 0}, Delete: []string{key()}},
		{If: map[string]kv.Version{key(): 0, key(): 0}},
		{At: 1, Ranges: []mvcc.Range{{Prefix: bound(), After: bound(), To: bound()}}},
	}[r.IntN(3)]
}

// disturbs reports whether t writes a key that other reads or writes. It is a brute-force model against which
// the lock table is checked.
func disturbs(t, other mvcc.Txn) bool {
	writes := func(t mvcc.Txn) []string { return slices.Concat(slices.Collect(maps.Keys(t.Put)), t.Delete) }
	return slices.ContainsFunc(writes(t), func(key string) bool {
		_, seen := other.If[key]
		scanned := slices.ContainsFunc(other.Ranges, func(r mvcc.Range) bool {
			return strings.HasPrefix(key, r.Prefix) && key > r.After && (r.To == "" || key <= r.To)
		})
		return seen || scanned || slices.Contains(writes(other), key)
	})
}

func TestTheIndexSaysWhatTheNotesSay(t *testing.T) {
	r := rand.New(rand.NewPCG(8, 3))
	l := newLog(t)
	var timestamps []kv.Version
	for n := range 500 {
		p := twophase.Request{ID: fmt.Sprint(n), Do: twophase.Prepare, Primary: "a", Txn: new(drawTxn(r)), Numbered: n%2 == 0}
		if i := r.IntN(6); i < len(l.Open) {
			p = twophase.Request{ID: l.Open[i].ID, Do: twophase.Abort}
		}
		l.add(string(p.Record()))
		require.ElementsMatch(t, twophase.PreparedIn(l.Freeze()), l.Open)
		require.Zero(t, l.Len())
		timestamps = append(timestamps, l.KeepSnapshot())
	}

	for _, v := range timestamps {
		need, then := drawTxn(r), l.At(v)
		want := slices.ContainsFunc(twophase.PreparedIn(then), func(p twophase.Request) bool { return disturbs(need, *p.Txn) || disturbs(*p.Txn, need) })
		require.Equal(t, want, twophase.LocksIn(l.ViewOf(then)).Block(need), "%+v at %d", need, v)
		require.Equal(t, want, twophase.LocksIn(then).Block(need), "%+v at %d", need, v)
	}
}
