package simcheck

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRunsAreAddedSinglyWhileSomethingIsLacking(t *testing.T) {
	for needed, want := range map[int][]int{0: {2, 1}, 5: {2, 1, 1, 1}, 99: {2, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1}} {
		var lengths []int
		done := 0
		for first, length := range Batches(3, 2, func() bool { return done < needed }) {
			assert.Equal(t, done, first)
			lengths = append(lengths, length)
			done += length
		}
		assert.Equal(t, want, lengths, "%d runs are needed", needed)
	}
}
