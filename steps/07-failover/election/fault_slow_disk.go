package election

import "time"

// ExcuseLongSync gives a leader a fresh timeout after a long sync. While its disk slept, the
// followers had nothing to answer. A sync that takes a whole timeout is not excused: by then the
// followers may be electing another leader. Package pace times the syncs, and calls this before Tick.
func (e *Election) ExcuseLongSync(took time.Duration) {
	if e.Replica.Leads && e.timeout/2 < took && took < e.timeout {
		e.leaderSeen = e.Replica.Now
	}
}
