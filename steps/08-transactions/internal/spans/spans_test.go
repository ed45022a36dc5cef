package spans_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/08-transactions/internal/spans"
)

type owned struct {
	spans.Span
	owner string
}

func TestEverySetThatEverWasAnswersAsAListDoes(t *testing.T) {
	r := rand.New(rand.NewPCG(8, 2))
	draw := func() spans.Span { return spans.Span{From: fmt.Sprint(r.IntN(20)), Before: fmt.Sprint(r.IntN(20))} }
	sets, lists := []spans.Set{{}}, [][]owned{nil}
	for n := range 2000 {
		set, list := sets[n], slices.Clone(lists[n])
		if i := r.IntN(100); i < len(list) {
			set, list = set.Without(list[i].Span, list[i].owner), slices.Delete(list, i, i+1)
		} else {
			o := owned{draw(), fmt.Sprint(r.IntN(3))}
			set, list = set.With(o.Span, o.owner), append(list, o)
		}
		sets, lists = append(sets, set), append(lists, list)
	}

	for n, set := range sets {
		span := draw()
		var want, got []string
		for _, o := range lists[n] {
			if max(o.From, span.From) < min(o.Before, span.Before) {
				want = append(want, o.owner)
			}
		}
		set.Owners(span, func(owner string) bool { got = append(got, owner); return true })
		require.ElementsMatch(t, want, got, "set %d, %q", n, span)
	}
}

// A change copies one path, so its allocations show how deep the tree is.
func TestKeysThatCountUpwardsLeaveTheTreeShallow(t *testing.T) {
	var set spans.Set
	for i := range 10_000 {
		set = set.With(spans.Key(fmt.Sprintf("%05d", i)), "T")
	}
	for _, key := range []string{"00000", "05000", "09999"} {
		require.Less(t, testing.AllocsPerRun(1, func() { set.With(spans.Key(key), "U") }), 50.0)
	}
}
