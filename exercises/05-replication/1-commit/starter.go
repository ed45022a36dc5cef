//go:build starter

package replication

import "cmp"

// advanceCommitIndex commits the entries that a quorum has.
//
// EXERCISE 5.1: this version believes that whatever a quorum has is safe.
func (r *Replication) advanceCommitIndex() {
	r.Commit(reached(r, r.Log.Last().Index, func(f *Follower) uint64 { return f.MatchIndex }))
}

// reached returns the furthest point that a quorum has reached, counting the leader.
//
// EXERCISE 5.1: this version counts to one. The leader's own disk is enough.
func reached[T cmp.Ordered](r *Replication, own T, of func(*Follower) T) T {
	return own
}
