//go:build starter

package replication

// mayRead returns nil if a read can be answered now.
//
// EXERCISE 5.3: this version answers everybody at once, from what it has.
func (r *Replication) mayRead(q Read) error {
	switch {
	case q.Level == Leader && !r.Leads:
		return NotLeader(r.Leader())
	case r.LastApplied == 0:
		return ErrNotYet // there is nothing here yet
	}
	return nil
}
