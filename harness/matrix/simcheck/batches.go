package simcheck

import "iter"

// Batches splits n runs into batches of at most size. For each it yields the index of its first run, and its length.
// Faults are drawn at random, so n runs may lack one that the scenario needs. While isLacking says so, Batches
// adds single runs, up to 4n in all.
func Batches(n, size int, isLacking func() bool) iter.Seq2[int, int] {
	return func(yield func(first, length int) bool) {
		for first := 0; first < n; first += size {
			if !yield(first, min(size, n-first)) {
				return
			}
		}
		for first := n; first < 4*n && isLacking(); first++ {
			if !yield(first, 1) {
				return
			}
		}
	}
}
