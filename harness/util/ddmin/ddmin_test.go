package ddmin_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/util/ddmin"
)

// reduce shrinks a list of letters whose test fails as long as it has all of needed. It also returns the chunks it tried.
func reduce(list, needed string) (left string, tried []string) {
	ddmin.Reduce(func() int { return len(list) }, func(c ddmin.Chunk) bool {
		chunk := list[c.From:c.To]
		tried = append(tried, chunk)
		if strings.ContainsAny(chunk, needed) {
			return false
		}
		list = list[:c.From] + list[c.To:]
		return true
	})
	return list, tried
}

func TestOnlyTheItemsThatTheFailureNeedsAreLeft(t *testing.T) {
	const letters = "abcdefghijklm"
	for n := range len(letters) + 1 {
		list := letters[:n]
		for _, needed := range []string{"", list, list[:n/2], list[n/2:], list[:min(n, 1)] + list[max(n-1, min(n, 1)):]} {
			left, _ := reduce(list, needed)
			assert.Equal(t, needed, left, "of %q", list)
		}
	}
}

func TestLargeChunksComeFirstAndNoneIsTriedTwiceAtOneSize(t *testing.T) {
	_, tried := reduce("abcdefg", "ag")
	assert.Equal(t, []string{"abcd", "efg", "ab", "cd", "ef", "g", "a", "b", "g"}, tried)
}

func TestABatchResumesAtTheChunkThatWasRemoved(t *testing.T) {
	list := []int{0, 1, 2, 3}
	var batches [][]ddmin.Chunk
	ddmin.ReduceInBatches(1, func() int { return len(list) }, func(chunks []ddmin.Chunk) int {
		batches = append(batches, chunks)
		i := slices.IndexFunc(chunks, func(c ddmin.Chunk) bool { return list[c.From] == 1 })
		if i >= 0 {
			list = slices.Delete(list, chunks[i].From, chunks[i].To)
		}
		return i
	})
	all := []ddmin.Chunk{{From: 0, To: 1}, {From: 1, To: 2}, {From: 2, To: 3}, {From: 3, To: 4}}
	assert.Equal(t, [][]ddmin.Chunk{all, all[1:3]}, batches)
}
