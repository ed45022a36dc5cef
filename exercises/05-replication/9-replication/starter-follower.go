//go:build starter

package replication

// So far, this follower refuses everything.

// following is what a node remembers about the leader of its term. StepDown forgets it.
type following struct{}

// receiveAppend adds the entries that fit to the log and answers the leader.
func (r *Replication) receiveAppend(m AppendEntries) AppendEntriesReply {
	return r.refuse(m)
}

// TruncateAfter removes the entries after last. If any of them were committed, r.lost must say so.
func (r *Replication) TruncateAfter(last uint64) {
	r.Rewind(last)
}
