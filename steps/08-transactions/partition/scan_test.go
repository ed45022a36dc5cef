package partition_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/partition"
	"zeyrho/steps/08-transactions/txn"
)

// meddled is a group in which something happens just before each transaction's first read.
type meddled struct {
	*memory
	happen func()
}

func (o meddled) Moment() txn.Moment {
	o.happen()
	return o.memory.Moment()
}

// overtakenClient returns a client that is overtaken the given number of times by a transfer from alice to
// zoe. The transfer comes between its reads in the first group and in the second.
func overtakenClient(t *testing.T, times int) *partition.Client {
	s := open(t, "", "m")
	give(t, s, "alice", "zoe")
	return s.through(t, func(g *memory) partition.Remote {
		return meddled{g, func() {
			if g == s.each[1] && times > 0 {
				times--
				_, err := txn.Run(t.Context(), s, txn.Serializable, move(t.Context(), "alice", "zoe", 10))
				require.NoError(t, err)
			}
		}}
	})
}

func TestAScanAcrossABorderShowsOneState(t *testing.T) {
	p, err := overtakenClient(t, 1).Scan(t.Context(), kv.Range{})
	require.NoError(t, err)
	require.Equal(t, []int{90, 110}, []int{number(p.Items[0]), number(p.Items[1])})
}

func TestAScanThatIsAlwaysOvertakenSaysSo(t *testing.T) {
	_, err := overtakenClient(t, 1000).Scan(t.Context(), kv.Range{})
	require.ErrorIs(t, err, kv.ErrOverloaded)
	require.ErrorContains(t, err, "ask for fewer keys")
}

func TestOnlyARefusalThatRestsOnOneStateIsPassedOn(t *testing.T) {
	for _, level := range []txn.Level{txn.Serializable, txn.Snapshot} {
		c, refusal := overtakenClient(t, 1), errors.New("refused")
		_, err := txn.Run(t.Context(), c, level, func(tx kv.Store) error {
			alice, err := tx.Get(t.Context(), "alice")
			zoe, err2 := tx.Get(t.Context(), "zoe")
			require.NoError(t, errors.Join(err, err2, set(t.Context(), tx, "bob", 1)))
			return fmt.Errorf("%w at %d and %d", refusal, number(alice), number(zoe))
		})
		require.ErrorIs(t, err, refusal)
		require.EqualError(t, err, "refused at 90 and 110")
		require.Equal(t, []int{0}, values(t, c, "bob"))
	}
}

// A plain scan may have any bytes in its range, and its page is as large as in one group.
func TestAScanAcrossABorderIsLikeAnyOther(t *testing.T) {
	s, one := open(t, "", "é"), kv.NewMap()
	put := func(key string, size int) {
		c := kv.Put(key, make([]byte, size))
		_, err := txn.Run(t.Context(), s, txn.Serializable, func(tx kv.Store) error {
			_, err := tx.Do(t.Context(), c)
			return err
		})
		require.NoError(t, err)
		one.Apply(kv.Entry{Version: one.Applied() + 1, Command: c})
	}
	compare := func(r kv.Range) {
		keys := func(p kv.Page) (all []string) {
			for _, it := range p.Items {
				all = append(all, it.Key)
			}
			return append(all, fmt.Sprint(p.More))
		}
		got, err := s.Scan(t.Context(), r)
		require.NoError(t, err)
		require.Equal(t, keys(one.Scan(r)), keys(got), "%q", []string{r.Prefix, r.After})
	}

	for _, key := range []string{"a", "a\x7f", "aé", "a" + strings.Repeat("\U0010FFFF", 3), "b", "À", "é", "ü", "Ā"} {
		put(key, 1)
	}
	for _, r := range []kv.Range{{After: "a\xff"}, {After: "a\x80"}, {After: "a\xc3"}, {Prefix: "\xc3"}, {Prefix: "\xc3", After: "À"}} {
		compare(r)
	}

	for i := range 2 * kv.MaxScan {
		put(fmt.Sprint([]string{"c", "ö"}[i%2], i), 1)
	}
	compare(kv.Range{After: "b"})
	for i := range 6 {
		put(fmt.Sprint([]string{"d", "ê"}[i%2], i), kv.MaxValue/10*7)
	}
	put("ê7", kv.MaxValue/10*7)
	compare(kv.Range{After: "d"})
}

func TestWritersStandBackForAScanAndNotForLong(t *testing.T) {
	t.Parallel()
	s := serve(t, "", "m")
	began := time.Now()
	status, body, _ := s.ask(0, "POST /quiet", `{"id": "S", "prefix": "a"}`)
	require.Equal(t, 200, status, body)
	_, err := s.Do(t.Context(), kv.Put("alice", nil)) // nobody ends the quiet
	require.NoError(t, err)
	require.GreaterOrEqual(t, time.Since(began), 500*time.Millisecond)

	status, _, _ = s.ask(0, "POST /quiet", `{"prefix": "a"}`)
	require.Equal(t, 400, status)
}
