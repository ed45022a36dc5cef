package replication

// A log that has lost its end is torn, and so is the log on a new disk: see node/replica_torn.go. It
// becomes whole in one of two ways.

// trustOwnLog is for a new leader. Whatever its log has lost, it is the cluster's log from now on.
func (r *Replication) trustOwnLog() { r.Torn = false }

// noteRecovery is for a follower. Once it has everything that its leader had when the two met,
// whatever it had lost is back.
func (r *Replication) noteRecovery() {
	if r.matched >= r.catchUpTarget {
		r.Torn = false
	}
}
