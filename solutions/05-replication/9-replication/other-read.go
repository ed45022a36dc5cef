//go:build solution

package replication

import (
	"fmt"
	"slices"
	"time"
)

// readState is what a node must know about itself.
type readState struct {
	whole bool          // whether it has reapplied the committed log since it started
	fresh time.Duration // when the state machine was last known to be up to date
}

// settled reports whether this node has applied every entry that it knows to be committed.
func (r *Replication) settled() bool {
	if r.Leads {
		return r.LastApplied >= r.leading.noop
	}
	return r.heard > 0 && r.LastApplied >= r.following.said.LeaderCommit
}

// complete reports whether the state machine has every committed entry, as far as this node can
// know, and the log has nothing that the leader's lacks.
func (r *Replication) complete() bool {
	return r.reading.whole && r.LastApplied == r.CommitIndex && (r.Leads && r.settled() || r.heard > 0 && r.following.same >= r.Log.Last().Index)
}

func (r *Replication) answerReads() {
	r.reading.whole = r.reading.whole || r.LastApplied > 0 && r.settled()
	switch {
	case r.reading.fresh == 0:
		r.reading.fresh = r.Now
	case !r.complete() || !r.settled():
	case r.Leads:
		r.reading.fresh = r.FollowedAt()
	default:
		r.reading.fresh = r.heard
	}
	r.reads = slices.DeleteFunc(r.reads, func(q Read) bool {
		ready, err := r.ready(q)
		if !ready && err == nil {
			if r.Now < q.Deadline {
				return false
			}
			err = ErrNotYet
		}
		if err == nil {
			q.View(r.Machine)
		}
		r.Out.Replies = append(r.Out.Replies, func() { q.Reply(r.ReadResult(err)) })
		return true
	})
}

// ready reports whether a read can be answered, or why it never can be.
func (r *Replication) ready(q Read) (bool, error) {
	switch q.Level {
	case Stale:
		return r.reading.whole && r.LastApplied == r.CommitIndex, nil
	case Leader:
		if !r.Leads {
			return false, NotLeader(r.Leader())
		}
		return r.complete() && r.ledAt(q.Arrived), nil
	}
	switch {
	case !r.complete():
		return false, nil
	case r.Log.Has(q.Seen):
		return r.LastApplied >= q.Seen.Index, nil
	case q.Seen.Term < r.Log.Last().Term:
		return false, fmt.Errorf("%w: the client saw %v, but the log ends at %v", ErrVanished, q.Seen, r.Log.Last())
	}
	return false, nil
}

// ReadResult describes the state that this node would answer a read from now.
func (r *Replication) ReadResult(err error) ReadResult {
	s := ReadResult{At: r.Log.At(r.LastApplied), Age: max(0, r.Env.Now()-r.reading.fresh), Err: err}
	if r.following.said.LeaderLast > r.LastApplied {
		s.Behind = r.following.said.LeaderLast - r.LastApplied
	}
	return s
}
