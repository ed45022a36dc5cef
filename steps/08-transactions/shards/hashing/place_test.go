package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

var someKeys = orders(10_000)

func TestModuloMovesAllButOneNth(t *testing.T) {
	for _, n := range []int{3, 5, 10} {
		require.InDelta(t, 1-1/float64(n), moved(someKeys, modulo(n-1), modulo(n)), 0.02, "%d groups", n)
	}
}

func TestTheRingMovesOneNthAndOnlyToTheNewGroup(t *testing.T) {
	for _, n := range []int{3, 5, 10} {
		before, after := ring(n-1, 200), ring(n, 200)
		require.InEpsilon(t, 1/float64(n), moved(someKeys, before, after), 0.2, "%d groups", n)

		for _, key := range someKeys {
			if group := after(key); group != before(key) {
				require.Equal(t, n-1, group, "%s went from one old group to another", key)
			}
		}
	}
}

func TestManyPointsEvenOutTheShares(t *testing.T) {
	require.Greater(t, fullest(someKeys, ring(10, 1), 10), 2.0)
	require.InDelta(t, 1, fullest(someKeys, ring(10, 200), 10), 0.25)
}
