package replication

// A log that has lost its end is torn, and so is the log on a new disk: see node/replica_torn.go. It
// becomes whole in one of two ways.

// trustOwnLog is for a new leader. Whatever its log has lost, it is the cluster's log from now on.
func (r *Replication) trustOwnLog() { r.Torn = false }

// noteCatchUpTarget records what the leader had when it met this process. An older message will not
// do: an earlier process may have acknowledged more after it was sent.
func (r *Replication) noteCatchUpTarget(m Append) {
	if r.catchUpTarget == 0 && !r.mayPredateProcess(m) {
		r.catchUpTarget = m.Last
	}
}

// noteRecovery is for a follower. Once it has everything that its leader had when the two met,
// whatever it had lost is back.
func (r *Replication) noteRecovery() {
	met := r.catchUpTarget != 0
	if met && r.matched >= r.catchUpTarget {
		r.Torn = false
	}
}
