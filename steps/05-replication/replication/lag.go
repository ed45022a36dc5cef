package replication

// Every answer to a read says how far the node lags: by how many entries, and by how much time.

// noteAge records when this node's state was last known to be up to date. It updates that time only if the
// node has applied every entry that the leader has committed. A follower records when it last heard from its
// leader. A leader records when a quorum last confirmed its leadership.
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

// ReadResult describes how fresh a read from this node would be right now: the last applied log position,
// and the node's lag in entries and in time.
func (r *Replication) ReadResult(err error) ReadResult {
	return ReadResult{
		At:     r.Log.At(r.LastApplied),
		Behind: max(r.following.leaderLast, r.LastApplied) - r.LastApplied,
		Age:    max(0, r.Env.Now()-r.reading.ageSince),
		Err:    err,
	}
}
