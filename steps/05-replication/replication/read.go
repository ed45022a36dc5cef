package replication

import (
	"fmt"
	"time"
)

// reading is what a node must know about itself so that reads never see time run backwards.
type reading struct {
	caughtUp bool          // whether it has reapplied the committed log since it started or rebuilt its state machine
	fresh    time.Duration // when the state machine was last known to be up to date
}

// current reports whether the state machine is up to date. A leader must have applied everything
// that was acknowledged before its reign; a follower's whole log must be known to match its
// leader's.
func (r *Replication) current() bool {
	if !r.caughtUp || r.Applied < r.Committed {
		return false
	}
	asLeader := r.Leads && r.Applied >= r.epochStart
	asFollower := r.heard > 0 && r.matched >= r.Log.Last().Index
	return asLeader || asFollower
}

// noteProgress updates caughtUp and fresh.
func (r *Replication) noteProgress() {
	if r.fresh == 0 {
		r.fresh = r.Now // the node has only now started
	}

	asLeader := r.Leads && r.Applied >= r.epochStart
	asFollower := r.heard > 0 && r.Applied >= r.leaderCommit
	if r.Applied > 0 && (asLeader || asFollower) {
		r.caughtUp = true
	}

	if r.current() && r.Applied >= r.leaderCommit {
		if r.Leads {
			r.fresh = r.FollowedAt()
		} else {
			r.fresh = r.heard
		}
	}
}

// answerReads answers the reads that can be answered now. The others wait.
func (r *Replication) answerReads() {
	r.noteProgress()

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
	return Shown{
		At:     r.Log.At(r.Applied),
		Behind: max(r.leaderHas, r.Applied) - r.Applied,
		Age:    max(0, r.Env.Now()-r.fresh),
		Err:    err,
	}
}

// mayRead returns nil if q can be answered now, ErrNotYet if it must wait, or why it never can be.
//
// Say a session has seen 9@1.n1. If this log ends at 7@1.n1, the entry may be on its way, so the
// read waits. If the log goes on with 8@2.n2, a leader without that entry has taken over, and it
// will never come.
func (r *Replication) mayRead(q Read) error {
	switch q.Level {
	case Leader:
		if !r.Leads {
			return NotLeader(r.Leader())
		}
		stillLeads := r.ledAt(q.Came) // otherwise another node may lead
		if r.current() && stillLeads {
			return nil
		}

	case Session:
		if !r.current() {
			return ErrNotYet
		}
		inLog := r.Log.Has(q.Seen)
		vanished := !inLog && q.Seen.Epoch < r.Log.Last().Epoch
		if vanished {
			return fmt.Errorf("%w: %v was seen, and the log ends at %v", ErrVanished, q.Seen, r.Log.Last())
		}
		if inLog && r.Applied >= q.Seen.Index {
			return nil
		}

	case Stale:
		reapplied := r.caughtUp && r.Applied == r.Committed // otherwise time could run backwards
		if reapplied {
			return nil
		}
	}
	return ErrNotYet
}
