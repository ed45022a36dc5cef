package replication

import (
	"fmt"
	"time"
)

// reading is what a node must know of itself, so that reads do not see time run backwards.
type reading struct {
	caughtUp bool          // it has applied all that was committed when it was started, once
	fresh    time.Duration // when what it shows was last all that there was
}

// current says whether the machine has all that there is: a leader has applied whatever was
// acknowledged before its time, and the log of a follower is its leader's.
func (r *Replication) current() bool {
	if !r.caughtUp || r.Applied < r.Committed {
		return false
	}
	return r.Leads && r.Applied >= r.began || r.heard > 0 && r.agrees >= r.Log.Last().Index
}

// doubts says whether a read has come since a moment that waits until this leader is known to
// lead still.
func (r *Replication) doubts(since time.Duration) bool {
	return len(r.reads) > 0 && r.reads[len(r.reads)-1].Came > since && r.FollowedAt()+r.Lease < r.Now
}

// answerReads answers the reads that can be answered now. The others wait.
func (r *Replication) answerReads() {
	if r.fresh == 0 {
		r.fresh = r.Now // it has just started
	}
	asLeader, asFollower := r.Leads && r.Applied >= r.began, r.heard > 0 && r.Applied >= r.owed
	if r.Applied > 0 && (asLeader || asFollower) {
		r.caughtUp = true
	}
	if r.current() && r.Applied >= r.owed {
		r.fresh = r.heard
		if r.Leads {
			r.fresh = r.FollowedAt()
		}
	}
	var waiting []Read
	for _, q := range r.reads {
		err := r.mayRead(q)
		if err == ErrNotYet && r.Now < q.Until {
			waiting = append(waiting, q)
			continue
		}
		if err == nil {
			q.Look(r.Machine)
		}
		r.Out.Replies = append(r.Out.Replies, func() { q.Reply(r.Shown(err)) })
	}
	r.reads = waiting
}

// Shown says what this node has to show now.
func (r *Replication) Shown(err error) Shown {
	return Shown{r.Log.At(r.Applied), max(r.leaderHas, r.Applied) - r.Applied, max(0, r.Env.Now()-r.fresh), err}
}

func (r *Replication) mayRead(q Read) error {
	switch current := r.current(); {
	case q.Level == Leader && !r.Leads:
		return NotLeader(r.Leader())
	case q.Level == Leader && current && r.FollowedAt()+r.Lease >= q.Came, // else another one may lead
		q.Level == Stale && r.caughtUp && r.Applied == r.Committed: // else much is being applied again
		return nil
	case q.Level != Session || !current:
		return ErrNotYet
	case !r.Log.Has(q.Seen) && q.Seen.Epoch < r.Log.Last().Epoch:
		return fmt.Errorf("%w: %v was seen, and the history is at %v", ErrVanished, q.Seen, r.Log.Last())
	case !r.Log.Has(q.Seen) || r.Applied < q.Seen.Index:
		return ErrNotYet
	}
	return nil
}
