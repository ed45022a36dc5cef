package admission

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestJobsAreAdmittedOnlyWhileTheMachineKeepsUp(t *testing.T) {
	g := NewGate(60)
	assert.True(t, g.admitsAfter(maxLateness/2))
	admitted := 0
	for range 20 {
		if g.admitsAfter(4 * maxLateness) {
			admitted++
		}
	}
	assert.LessOrEqual(t, admitted, 2, "while sleeps end late")
	assert.True(t, slices.ContainsFunc(make([]time.Duration, 20), g.admitsAfter), "once they end in time again")
}

// queueAt has some jobs wait at g, until the test ends.
func queueAt(t *testing.T, g *Gate, jobs int) {
	var waiting sync.WaitGroup
	t.Cleanup(waiting.Wait)
	for range jobs {
		waiting.Go(func() { g.Enter(t.Context()) })
	}
}

func TestAnIdleMachineGetsNoMoreJobsThanTheLimit(t *testing.T) {
	for _, most := range []int{1, 5} {
		synctest.Test(t, func(t *testing.T) {
			g := newGate(most, func() float64 { return 0 })
			queueAt(t, g, most+1)
			<-time.After(time.Minute)
			assert.Equal(t, most, g.Running())

			g.Leave()
			<-time.After(time.Minute)
			assert.Equal(t, most, g.Running(), "the next in line has entered")
		})
	}
}

// A thread that wakes up runs before busy loops do, so sleeps end in time next to them.
func TestOnlyAFewTestsRunNextToBusyLoops(t *testing.T) {
	for queue, want := range map[float64]int{0.5: 15, 2: minRunning} {
		synctest.Test(t, func(t *testing.T) {
			g := newGate(15, func() float64 { return queue })
			queueAt(t, g, 15)
			<-time.After(time.Minute)
			assert.Equal(t, want, g.Running())
		})
	}
}
