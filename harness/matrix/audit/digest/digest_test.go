package digest

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
)

func TestTheFirstDifferenceIsDescribed(t *testing.T) {
	of := func(items ...kv.Item) Map { return Of(slices.Values(items)) }
	long := func(end string) kv.Item {
		return kv.Item{Key: "b", Value: []byte(strings.Repeat("x", 100) + end), Version: 2}
	}
	a := kv.Item{Key: "a", Value: []byte("one"), Version: 1}

	require.Empty(t, Difference(of(a, long("1")), of(a, long("1"))))
	require.Equal(t, "it lacks the key a, which should be one (version 1)", Difference(of(long("1")), of(a, long("1"))))
	require.Equal(t, "its key a is one (version 1), and should be absent", Difference(of(a), of()))
	require.Contains(t, Difference(of(a, long("1")), of(a, long("2"))), "its key b is")
}
