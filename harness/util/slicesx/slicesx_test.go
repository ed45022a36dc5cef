package slicesx

import (
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
)

func isOdd(n int) bool { return n%2 == 1 }

func TestResultsKeepTheOrderOfTheItems(t *testing.T) {
	items := []int{3, 2, 1}
	assert.Equal(t, []string{"3", "2", "1"}, Map(items, strconv.Itoa))
	assert.Equal(t, []int{3, 1}, Filter(items, isOdd))
	assert.Equal(t, 2, Count(items, isOdd))
	assert.Equal(t, []int{3, 2, 1}, items)
}

func TestAnEmptyResultIsNil(t *testing.T) {
	assert.Nil(t, Map([]int{}, strconv.Itoa))
	assert.Nil(t, Filter([]int{2}, isOdd))
}

func TestConcurrentCallsCanWaitForEachOther(t *testing.T) {
	var begun sync.WaitGroup
	begun.Add(3)
	results := MapConcurrently([]int{3, 2, 1}, func(n int) string {
		begun.Done()
		begun.Wait()
		return strconv.Itoa(n)
	})
	assert.Equal(t, []string{"3", "2", "1"}, results)
}
