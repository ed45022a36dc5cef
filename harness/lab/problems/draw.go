package problems

import (
	"math/rand/v2"
	"slices"
	"strconv"
)

// This file has what all problems draw and search with.

// between draws a number from low to high, both included.
func between(rng *rand.Rand, low, high int) int { return low + rng.IntN(high-low+1) }

// oneIn reports true once in n times.
func oneIn(rng *rand.Rand, n int) bool { return rng.IntN(n) == 0 }

func oneOf[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

func shuffled[T any](rng *rand.Rand, items ...T) []T { return pick(items, rng.Perm(len(items))) }

// several returns the results of n draws.
func several[T any](n int, draw func() T) []T { return each(indexes(n), func(int) T { return draw() }) }

// interleave merges lists at random, and keeps the order within each.
func interleave[T any](rng *rand.Rand, lists [][]T) (merged []T) {
	var turns []int
	for i, list := range lists {
		turns = append(turns, slices.Repeat([]int{i}, len(list))...)
	}
	taken := make([]int, len(lists))
	for _, i := range shuffled(rng, turns...) {
		merged = append(merged, lists[i][taken[i]])
		taken[i]++
	}
	return merged
}

// each returns what convert makes of each item.
func each[T, U any](items []T, convert func(T) U) (converted []U) {
	for _, item := range items {
		converted = append(converted, convert(item))
	}
	return converted
}

// indexes returns the numbers from 0 to n-1.
func indexes(n int) (all []int) {
	for i := range n {
		all = append(all, i)
	}
	return all
}

// pick returns the items at some indexes.
func pick[T any](items []T, at []int) []T { return each(at, func(i int) T { return items[i] }) }

// ordersThat returns every order of the indexes 0 to n-1 that works. The beginning of such an order must work, too.
func ordersThat(n int, works func(order []int) bool) (found [][]int) {
	var extend func(order []int)
	extend = func(order []int) {
		if !works(order) {
			return
		}
		if len(order) == n {
			found = append(found, slices.Clone(order))
		}
		for i := range n {
			if !slices.Contains(order, i) {
				extend(append(order, i))
			}
		}
	}
	extend(make([]int, 0, n))
	return found
}

func letter(i int) string { return string(rune('A' + i)) }

// letters returns the names of n things: A, B, and so on.
func letters(n int) []string { return each(indexes(n), letter) }

// node returns the name of a node. The first has index 0.
func node(i int) string { return "n" + strconv.Itoa(i+1) }

func nodes(n int) []string { return each(indexes(n), node) }

func numerals(numbers []int) []string { return each(numbers, strconv.Itoa) }

// numeralsOr is like numerals, but has a word for 0.
func numeralsOr(word string, numbers []int) []string {
	return each(numbers, func(n int) string {
		if n == 0 {
			return word
		}
		return strconv.Itoa(n)
	})
}
