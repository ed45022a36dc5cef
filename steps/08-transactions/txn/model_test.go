package txn_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/txn"
)

func TestTransactionsOneAfterAnotherAreAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(8, 1))
	keys := []string{"a", "aa", "ab", "b", "ba", "c"}
	bounds := append([]string{"", "", ""}, keys...)
	s, model := newMemory(), map[string]string{}
	for n := range 400 {
		x, view := txn.Begin(s, txn.Level(r.IntN(2))), maps.Clone(model)
		for i := range r.IntN(6) {
			key := keys[r.IntN(len(keys))]
			_, existed := view[key]
			c, want := kv.Put(key, fmt.Append(nil, n, i)), kv.Done
			view[key] = string(c.Value)
			if r.IntN(3) == 0 {
				c, want = kv.Delete(key), map[bool]kv.Status{true: kv.Done, false: kv.NotFound}[existed]
				delete(view, key)
			}
			result, err := x.Do(t.Context(), c)
			require.NoError(t, err)
			require.Equal(t, want, result.Status)

			key = keys[r.IntN(len(keys))]
			it, err := x.Get(t.Context(), key)
			require.NoError(t, err)
			require.Equal(t, view[key], string(it.Value))
			requirePages(t, x, view, kv.Range{Prefix: bounds[r.IntN(len(bounds))], After: bounds[r.IntN(len(bounds))], Limit: r.IntN(4)})
		}
		if r.IntN(4) > 0 {
			_, err := x.Commit(t.Context())
			require.NoError(t, err)
			model = view
		}
		requirePages(t, txn.Begin(s, txn.Serializable), model, kv.Range{})
	}
}

// requirePages scans all pages of r and compares them with want.
func requirePages(t *testing.T, s kv.Store, want map[string]string, r kv.Range) {
	t.Helper()
	var expected, got []string
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if strings.HasPrefix(key, r.Prefix) && key > r.After {
			expected = append(expected, key+"="+want[key])
		}
	}
	for next, more := r, true; more && len(got) <= len(expected); {
		p, err := s.Scan(t.Context(), next)
		require.NoError(t, err)
		require.LessOrEqual(t, len(p.Items), r.Max())
		require.False(t, p.More && len(p.Items) == 0, "an empty page must be the last")
		for _, it := range p.Items {
			got = append(got, it.Key+"="+string(it.Value))
			next.After = it.Key
		}
		more = p.More
	}
	require.Equal(t, expected, got, "%+v", r)
}

// answering is a store that gives every commit the same answer.
type answering struct {
	*past
	err     error
	commits int
}

func (s *answering) ReadSnapshot() txn.ReadSnapshot { return s }

func (s *answering) Commit(context.Context, mvcc.Txn) (kv.Version, error) {
	s.commits++
	return 0, s.err
}

func TestACommitIsRepeatedOnlyIfThatIsSafeAndMayHelp(t *testing.T) {
	for cause, commits := range map[error]int{
		kv.ErrUnknown: 1, &mvcc.Conflict{}: 1, mvcc.ErrTooLarge: 1, txn.ErrGone: 1,
		kv.ErrOverloaded: 2, errors.New("connection refused"): 2,
	} {
		s := &answering{past: &past{newMemory(), 0}, err: fmt.Errorf("commit: %w", cause)}
		x := txn.Begin(s, txn.Serializable)
		_, err := x.Do(t.Context(), kv.Put("a", nil))
		require.NoError(t, err)
		_, err = x.Commit(t.Context())
		require.ErrorIs(t, err, cause)

		_, getErr := x.Get(t.Context(), "a")
		_, scanErr := x.Scan(t.Context(), kv.Range{})
		_, doErr := x.Do(t.Context(), kv.Put("b", nil))
		_, commitErr := x.Commit(t.Context())
		for _, err := range []error{getErr, scanErr, doErr, commitErr} {
			require.Equal(t, commits == 1, errors.Is(err, txn.ErrEnded), "after %v: %v", cause, err)
		}
		require.Equal(t, commits, s.commits, "after %v", cause)
	}
}
