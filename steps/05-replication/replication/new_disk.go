package replication

// Raft assumes that a disk never forgets. But an operator may replace one, and the node comes back
// empty under its old name. So every disk has a random number, which it puts into each Ack.
// A new disk has lost its term as well as its entries: see forgotten_fence.go.

// isFromOldDisk reports whether a is a late answer from a disk that f no longer has.
func (f *Follower) isFromOldDisk(a Ack) bool {
	return a.Disk != f.Disk && a.Sent < f.contact
}

// noteDisk records which disk f answers from, and whether that disk is full.
func (f *Follower) noteDisk(a Ack) {
	if a.Disk != f.Disk {
		f.Disk = a.Disk
		f.MatchIndex = 0 // whatever was on the previous disk is gone
	}
	f.Full = a.Full
}
