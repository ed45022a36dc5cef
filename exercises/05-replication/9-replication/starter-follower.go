//go:build starter

package replication

// So far, this follower refuses everything.

// followerState is what a node remembers about the leader of its term, in r.following. StepDown forgets it.
type followerState struct{}

// handleAppendEntries adds the entries that fit to the log and answers the leader.
func (r *Replication) handleAppendEntries(m AppendEntries) AppendEntriesReply {
	return AppendEntriesReply{Term: r.Term, Success: false}
}

// TruncateAfter removes the entries after last. If any of them were applied, the state machine is rebuilt.
func (r *Replication) TruncateAfter(last uint64) {
	r.Rewind(last)
}
