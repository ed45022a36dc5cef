package replication

import (
	"fmt"
	"time"
)

// reading is what a node must know about itself so that reads never see time run backwards.
type reading struct {
	caughtUp bool          // whether it has reapplied the committed log since it started or rebuilt its machine
	fresh    time.Duration // when the machine was last known to be up to date
}

// current reports whether the machine is up to date. A leader must have applied everything that was
// acknowledged before its reign; a follower's whole log must be known to match its leader's.
func (r *Replication) current() bool {
	if !r.caughtUp || r.Applied < r.Committed {
		return false
	}
	return r.Leads && r.Applied >= r.began || r.heard > 0 && r.agrees >= r.Log.Last().Index
}

// doubts reports whether a read that arrived after since is waiting for proof that this node still
// leads.
func (r *Replication) doubts(since time.Duration) bool {
	return len(r.reads) > 0 && r.reads[len(r.reads)-1].Came > since && r.FollowedAt()+r.Lease < r.Now
}

// answerReads answers the reads that can be answered now. The others wait.
func (r *Replication) answerReads() {
	if r.fresh == 0 {
		r.fresh = r.Now // the node has only now started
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

// Shown describes the state that this node would answer a read from now.
func (r *Replication) Shown(err error) Shown {
	return Shown{r.Log.At(r.Applied), max(r.leaderHas, r.Applied) - r.Applied, max(0, r.Env.Now()-r.fresh), err}
}

func (r *Replication) mayRead(q Read) error {
	switch current := r.current(); {
	case q.Level == Leader && !r.Leads:
		return NotLeader(r.Leader())
	case q.Level == Leader && current && r.FollowedAt()+r.Lease >= q.Came, // otherwise another node may lead
		q.Level == Stale && r.caughtUp && r.Applied == r.Committed: // otherwise it is still reapplying its log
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
