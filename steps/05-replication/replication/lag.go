package replication

// Every answer to a read says how far the node lags: by how many entries, and by how much time.

// noteAge records when this node's state was last known to be up to date. That time advances only
// while the node has applied all that the leader has committed. A follower then uses the time when it
// last heard from its leader, and a leader the time when a quorum last confirmed its leadership.
func (r *Replication) noteAge() {
	if r.reading.ageSince == 0 {
		r.reading.ageSince = r.Now // the node has just started, so measure the age from now
	}

	if !r.appliedAllKnown() || r.LastApplied < r.following.leaderCommit {
		return
	}
	if r.Leads {
		r.reading.ageSince = r.FollowedAt()
	} else {
		r.reading.ageSince = r.heard
	}
}

// ReadResult describes the state that this node would answer a read from now.
func (r *Replication) ReadResult(err error) ReadResult {
	return ReadResult{
		At:     r.Log.At(r.LastApplied),
		Behind: max(r.following.leaderLast, r.LastApplied) - r.LastApplied,
		Age:    max(0, r.Env.Now()-r.reading.ageSince),
		Err:    err,
	}
}
