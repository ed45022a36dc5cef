package wasmsim

import (
	"time"

	"zeyrho/harness/judge/course"
)

// A system call stops the program's only thread, so no other goroutine runs during a sync. Where that
// matters, each call of Sync sleeps first, for as long as the simulator says: while the disk is stalled, and
// for group commit, where requests must arrive during one sync to share the next.

// syncCount counts a node's syncs.
type syncCount struct {
	completed int
	announced int // how many slept first
}

// announceSync is the simulator's own call: Sync in guest/places.go.txt.
func (p *process) announceSync(a []uint64) errno {
	n := p.node
	var sleep time.Duration
	if w := n.simulation; w.job.Challenge == course.GroupCommit || w.now < n.stalledUntil {
		n.syncs.announced++
		sleep = max(n.syncTime(), w.minSyncTime)
	}
	p.put64(a[0], int64(sleep))
	return success
}

// syncTime draws how long a sync takes, by the node's own clock.
func (n *node) syncTime() time.Duration {
	stalled := time.Duration(float64(n.stalledUntil-n.simulation.now) * n.clockSpeed)
	return max(randomBetween(n.rng, 100*time.Microsecond, 2*time.Millisecond), stalled)
}
