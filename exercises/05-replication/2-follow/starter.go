//go:build starter

package replication

import "zeyrho/steps/05-replication/node"

// appendEntries takes the entries of a message. It returns the last position at which the two logs
// agree or, with false, the last at which they might.
//
// EXERCISE 5.2: between the two marks, this version makes its log look like the message.
func (r *Replication) appendEntries(m AppendEntries) (success bool, at node.Position) {
	// ---- from here on
	if r.Log.Last().Index < m.Prev.Index {
		return false, r.Log.Last()
	}
	if r.Log.Last().Index > m.Prev.Index {
		r.TruncateAfter(m.Prev.Index)
	}
	for _, e := range m.Entries {
		r.Log.Append(e.Term, e.Record)
	}
	at = r.Log.Last()
	// ---- up to here

	r.Commit(min(m.LeaderCommit, at.Index))
	return true, at
}
