//go:build solution

package replication

import (
	"fmt"
	"slices"

	"zeyrho/steps/05-replication/node"
)

// following is what a node remembers about the leader of its term.
type following struct {
	said  AppendEntries // the highest Last and CommitIndex that the leader has sent
	began uint64        // the leader's last index when it met this process, or 0
	same  uint64        // the two logs agree up to this index
}

func (r *Replication) receiveAppend(m AppendEntries) AppendEntriesReply {
	r.ObserveTerm(m.Term)
	if r.Leads || m.Term < r.Term {
		return r.refuse(m)
	}
	if r.began == 0 && !r.mayPredateProcess(m) {
		r.began = m.Last
	}
	r.heard, r.foreign = r.Env.Now(), 0
	r.said.Last, r.said.CommitIndex = max(r.said.Last, m.Last), max(r.said.CommitIndex, m.CommitIndex)
	if !r.Log.Has(m.Prev) {
		return r.Ack(m.Sent, false, r.Log.UpTo(node.Position{Index: m.Prev.Index - 1, Term: m.Prev.Term}))
	}
	at := m.Prev
	if n := len(m.Entries); n > 0 && !r.full {
		if at = m.Entries[n-1].Position; !r.take(m.Entries) {
			return r.Ack(m.Sent, false, r.Log.Last())
		}
	}
	r.same = max(r.same, at.Index)
	r.Torn = r.Torn && (r.began == 0 || r.same < r.began)
	r.Commit(min(m.CommitIndex, at.Index))
	return r.Ack(m.Sent, true, at)
}

// take adds entries to the log, starting with the first that is new. If the log has a different
// entry at that index, it has to go, and so does everything after it. take returns false if even
// more was removed.
func (r *Replication) take(entries []node.Entry) bool {
	fresh := slices.IndexFunc(entries, func(e node.Entry) bool { return !r.Log.Has(e.Position) })
	if fresh < 0 {
		return true
	}
	before := entries[fresh].Index - 1
	if r.Log.Last().Index > before {
		r.TruncateAfter(before)
	}
	if r.Log.Last().Index != before {
		return false
	}
	for _, e := range entries[fresh:] {
		r.Log.Append(e.Term, e.Record)
	}
	return true
}

// TruncateAfter removes the entries after last. If any of them were committed, acknowledged writes
// are lost.
func (r *Replication) TruncateAfter(last uint64) {
	if last < r.CommitIndex {
		r.lost = fmt.Sprintf("entries %d to %d were committed, and %v, which leads, does not have them: they are lost", last+1, r.CommitIndex, r.Term.Leader())
	}
	if last < r.LastApplied {
		r.whole = false
	}
	r.Rewind(last)
}
