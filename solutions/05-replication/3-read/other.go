//go:build solution

package replication

import "fmt"

func (r *Replication) mayRead(q Read) error {
	ready := false
	switch q.Level {
	case Leader:
		if !r.Leads {
			return NotLeader(r.Leader())
		}
		ready = r.appliedAllKnown() && r.ledAt(q.Arrived)
	case Stale:
		ready = r.reading.replayed && r.LastApplied == r.CommitIndex
	case Session:
		has := r.Log.Has(q.Seen)
		if last := r.Log.Last(); r.appliedAllKnown() && !has && last.Term > q.Seen.Term {
			return fmt.Errorf("%w: the client saw %v, but the log ends at %v", ErrVanished, q.Seen, last)
		}
		ready = r.appliedAllKnown() && has && r.LastApplied >= q.Seen.Index
	}
	if !ready {
		return ErrNotYet
	}
	return nil
}
