// Package slicesx has the few functions on slices that the standard library lacks.
package slicesx

import "sync"

// Map calls convert for each item, in order, and returns the results. It returns nil if there are no items.
func Map[T, R any](items []T, convert func(T) R) (results []R) {
	for _, item := range items {
		results = append(results, convert(item))
	}
	return results
}

// MapConcurrently calls convert for all items at once, and returns the results in their order.
func MapConcurrently[T, R any](items []T, convert func(T) R) []R {
	results := make([]R, len(items))
	var all sync.WaitGroup
	for i, item := range items {
		all.Go(func() { results[i] = convert(item) })
	}
	all.Wait()
	return results
}

// Filter returns a new slice of the items that fit, or nil if none does.
func Filter[S ~[]T, T any](items S, fits func(T) bool) (kept S) {
	for _, item := range items {
		if fits(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// Count returns how many items fit.
func Count[T any](items []T, fits func(T) bool) (n int) {
	for _, item := range items {
		if fits(item) {
			n++
		}
	}
	return n
}
