package admission

import (
	"slices"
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

func TestAnIdleMachineGetsNoMoreJobsThanTheLimit(t *testing.T) {
	for _, most := range []int{1, 5} {
		synctest.Test(t, func(t *testing.T) {
			g := NewGate(most)
			for range most + 1 {
				go g.Enter(t.Context())
			}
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
			for range 15 {
				go g.Enter(t.Context())
			}
			<-time.After(time.Minute)
			assert.Equal(t, want, g.Running())
		})
	}
}
