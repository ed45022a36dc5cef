package steptest

import (
	"slices"

	"zeyrho/harness/matrix/batch"
)

// place is a cell of the matrix, in either world.
type place struct{ scenario, column string }

func placeOf(r batch.Run) place { return place{r.Scenario, r.Column} }

func scenarioOf(r batch.Run) string { return r.Scenario }

func isSurprise(r batch.Run) bool { return !r.OK }

// groupBy gathers the elements that have the same key, in the order in which the keys first occur.
func groupBy[T any, K comparable](all []T, key func(T) K) (groups [][]T) {
	for _, one := range all {
		i := slices.IndexFunc(groups, func(group []T) bool { return key(group[0]) == key(one) })
		if i < 0 {
			groups = append(groups, []T{one})
		} else {
			groups[i] = append(groups[i], one)
		}
	}
	return groups
}
