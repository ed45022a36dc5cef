//go:build solution

package replication

import "zeyrho/steps/05-replication/node"

func (r *Replication) appendEntries(m AppendEntries) (success bool, at node.Position) {
	if !r.Log.Has(m.Prev) {
		return false, r.Log.UpTo(node.Position{Index: m.Prev.Index - 1, Term: m.Prev.Term})
	}

	fresh := m.Entries
	for len(fresh) > 0 && r.Log.Has(fresh[0].Position) {
		fresh = fresh[1:]
	}
	if len(fresh) > 0 && r.Log.Last().Index >= fresh[0].Index {
		r.TruncateAfter(fresh[0].Index - 1)
	}
	for _, e := range fresh {
		if last := r.Log.Last(); last.Index+1 != e.Index {
			return false, last
		}
		r.Log.Append(e.Term, e.Record)
	}

	at = r.Log.At(m.Prev.Index + uint64(len(m.Entries)))
	r.Commit(min(m.LeaderCommit, at.Index))
	return true, at
}
