package raftrules

import (
	"context"
	"sync/atomic"
	"time"
)

// admission lets as many nodes run at once as the machine can serve. It tells that from how late its own
// sleeps end, which also reflects other judges, and a store that polls.
type admission struct {
	turn     chan struct{} // holds a token while the first in line waits
	running  atomic.Int64
	lateness time.Duration // a moving average; guarded by turn
}

const (
	minRunning  = 3 // nodes that may always run
	maxRunning  = 60
	pace        = 20 * time.Millisecond // the time between two admissions, in which a new node's load shows
	maxLateness = 3 * time.Millisecond
)

func newAdmission() *admission { return &admission{turn: make(chan struct{}, 1)} }

// enter waits until another node may run, or ctx ends. Call leave afterwards in either case.
func (a *admission) enter(ctx context.Context) {
	defer a.running.Add(1)
	select {
	case a.turn <- struct{}{}:
		defer func() { <-a.turn }()
	case <-ctx.Done():
		return
	}
	for ctx.Err() == nil && a.running.Load() >= minRunning {
		began := time.Now()
		time.Sleep(pace)
		if a.admitsAfter(time.Since(began) - pace) {
			return
		}
	}
}

// admitsAfter notes that a sleep has ended that late, and reports whether there is room for another node.
func (a *admission) admitsAfter(late time.Duration) bool {
	const weight = 8
	a.lateness += (min(late, weight*maxLateness) - a.lateness) / weight
	return a.lateness < maxLateness && a.running.Load() < maxRunning
}

func (a *admission) leave() { a.running.Add(-1) }
