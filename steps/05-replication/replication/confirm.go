package replication

import "time"

// How does a leader know that it has not been replaced? In step 05 it does not, so it may serve stale
// reads: its Lease never ends. Step 07 takes that lease away, and then a quorum must confirm each read.

// ledAt reports whether this leader may assume that no later leader existed at the time t.
func (r *Replication) ledAt(t time.Duration) bool {
	followed := r.FollowedAt()
	confirmed := followed >= t // a quorum has answered a message that left at t or later
	leased := followed+r.Lease >= t
	return confirmed || leased
}

// FollowedAt returns the latest moment at which a quorum still followed this leader. If the quorum
// is a majority, no later leader can have committed anything before then.
func (r *Replication) FollowedAt() time.Duration {
	return reached(r, r.Now, func(f *Follower) time.Duration { return f.contact })
}

// readNeedsProof reports whether a read that arrived after since is waiting for proof that this
// node still leads.
func (r *Replication) readNeedsProof(since time.Duration) bool {
	if len(r.reads) == 0 {
		return false
	}
	newest := r.reads[len(r.reads)-1]
	if newest.Arrived <= since {
		return false
	}
	leaseEnd := r.FollowedAt() + r.Lease
	return leaseEnd < r.Now
}
