package election

import "time"

// Before its restart, this node may have granted a lease: see package lease. It must help no new
// leader until that has run out, even if its election timeout is shorter now.

// boundByOldLease reports whether such a lease may still be running.
func (e *Election) boundByOldLease() bool { return e.Replica.Now < e.boundUntil }

// afterOldLeases returns t, or the end of such a lease if that is later.
func (e *Election) afterOldLeases(t time.Duration) time.Duration { return max(t, e.boundUntil) }
