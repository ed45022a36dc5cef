package replication

// A log that has lost its end is torn, and so is the log on a new disk: see node/fault_torn.go. It
// becomes whole in one of two ways.

// trustOwnLog is for a new leader. Whatever its log has lost, it is the cluster's log from now on.
func (r *Replication) trustOwnLog() {
	r.Torn = false

	foundsCluster := r.Log.Last().Index == 0
	if (r.Replica.New && !foundsCluster) || r.Replacements.Outdated(r.Self, r.Disk) {
		r.recordDisk(r.Self, r.Disk) // see fault_replaced.go
	}
}

// noteCatchUpTarget records what the leader had when it met this process. An older message will not
// do: an earlier process may have acknowledged more after it was sent.
func (r *Replication) noteCatchUpTarget(m AppendEntries) {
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

// Raft assumes that a disk never forgets. But an operator may replace one, and the node comes back
// empty under its old name. So every disk has a random number, which it puts into each AppendEntriesReply.
// A new disk has lost its term as well as its entries: see fault_forgotten_fence.go.

// isFromOldDisk reports whether a is a late answer from a disk that f no longer has.
func (f *Follower) isFromOldDisk(a AppendEntriesReply) bool {
	return a.Disk != f.Disk && a.Sent < f.contact
}

// noteDisk records which disk f answers from, and whether that disk is full.
func (f *Follower) noteDisk(a AppendEntriesReply) {
	if a.Disk != f.Disk {
		f.Disk = a.Disk
		f.MatchIndex = 0 // whatever was on the previous disk is gone
	}
	f.Full = a.Full
}
