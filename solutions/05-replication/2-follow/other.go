//go:build solution

package replication

import "zeyrho/steps/05-replication/node"

func (r *Replication) follow(m Append) (ok bool, at node.Position) {
	if r.heard == 0 {
		r.had = m.Last
	}
	r.foreign, r.heard = 0, r.Env.Now()
	r.leaderHas = max(r.leaderHas, m.Last)
	r.owed = max(r.owed, m.Committed)
	if !r.Log.Has(m.Prev) {
		return false, r.Log.UpTo(node.Position{Index: m.Prev.Index - 1, Epoch: m.Prev.Epoch})
	}
	if r.full {
		m.Entries = nil
	}
	fresh := m.Entries
	for len(fresh) > 0 && r.Log.Has(fresh[0].Position) {
		fresh = fresh[1:]
	}
	if len(fresh) > 0 && r.Log.Last().Index >= fresh[0].Index {
		r.DiscardAfter(fresh[0].Index - 1)
	}
	for _, e := range fresh {
		if last := r.Log.Last(); last.Index+1 != e.Index {
			return false, last
		}
		r.Log.Append(e.Epoch, e.Record)
	}
	at = r.Log.At(m.Prev.Index + uint64(len(m.Entries)))
	r.agrees = max(r.agrees, at.Index)
	r.Torn = r.Torn && r.agrees < r.had
	r.Commit(min(m.Committed, at.Index))
	return true, at
}
