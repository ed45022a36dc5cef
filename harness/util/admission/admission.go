// Package admission provides admission control: another job starts only while the machine has room for it.
//
// A Gate measures that by how late its own sleeps end. That also reflects other programs, and a store that polls.
package admission

import (
	"context"
	"sync/atomic"
	"time"
)

// Gate lets as many jobs run at once as the machine can serve.
type Gate struct {
	most     int64
	runQueue func() float64
	turn     chan struct{} // holds a token while the first in line waits
	running  atomic.Int64

	// Moving averages, guarded by turn.
	lateness time.Duration
	queue    float64
}

// Pace is the time between two admissions, in which a new job's load shows.
const Pace = 20 * time.Millisecond

const (
	minRunning  = 3 // jobs that may always run
	maxLateness = 3 * time.Millisecond
	maxQueue    = 2 // threads for each processor: one runs, and one waits
)

// NewGate returns a gate for short jobs with one node each. It never lets more than most of them run, nor more
// than the limit on processes allows.
func NewGate(most int) *Gate {
	most = min(most, jobsWithin(spareThreads(), threadsPerNode))
	return newGate(most, func() float64 { return 0 })
}

// NewTestGate is like NewGate, for whole tests. Their load comes seconds after their start, when a late sleep
// would be no use as a warning. So this gate also wants a short run queue.
func NewTestGate(most int) *Gate {
	most = min(most, jobsWithin(spareThreads(), threadsPerTest))
	return newGate(most, RunQueue)
}

func newGate(most int, runQueue func() float64) *Gate {
	return &Gate{most: int64(most), runQueue: runQueue, queue: runQueue(), turn: make(chan struct{}, 1)}
}

// Enter waits until another job may run, or ctx ends. Call Leave afterwards in either case.
func (g *Gate) Enter(ctx context.Context) {
	select {
	case g.turn <- struct{}{}:
		defer func() { <-g.turn }()
	case <-ctx.Done():
	}
	for ctx.Err() == nil && g.running.Load() >= min(minRunning, g.most) {
		began := time.Now()
		time.Sleep(Pace)
		if g.admitsAfter(time.Since(began) - Pace) {
			break
		}
	}
	g.running.Add(1)
}

// admitsAfter notes that a sleep has ended that late, and reports whether there is room for another job.
func (g *Gate) admitsAfter(late time.Duration) bool {
	const weight = 8
	g.lateness += (min(late, weight*maxLateness) - g.lateness) / weight
	g.queue += (g.runQueue() - g.queue) / weight
	return g.lateness < maxLateness && g.queue < maxQueue && g.running.Load() < g.most
}

// Leave says that a job has ended.
func (g *Gate) Leave() { g.running.Add(-1) }

// Running returns how many jobs have entered, and have not left.
func (g *Gate) Running() int { return int(g.running.Load()) }
