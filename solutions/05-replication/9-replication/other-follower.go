//go:build solution

package replication

import (
	"slices"

	"zeyrho/steps/05-replication/node"
)

// followerState is what a node remembers about the leader of its term.
type followerState struct {
	said AppendEntries // the highest LeaderLast and LeaderCommit that the leader has sent
	same uint64        // the two logs agree up to this index
}

func (r *Replication) handleAppendEntries(m AppendEntries) AppendEntriesReply {
	r.ObserveTerm(m.Term)
	reply := AppendEntriesReply{Term: r.Term}
	if m.Term < r.Term {
		return reply
	}
	reply.Sent = m.Sent
	r.heard = r.Env.Now()
	said := &r.following.said
	said.LeaderLast, said.LeaderCommit = max(said.LeaderLast, m.LeaderLast), max(said.LeaderCommit, m.LeaderCommit)

	switch {
	case !r.Log.Has(m.Prev):
		reply.At = r.Log.UpTo(node.Position{Index: m.Prev.Index - 1, Term: m.Prev.Term})
	case !r.take(m.Entries):
		reply.At = r.Log.Last()
	default:
		reply.Success, reply.At = true, r.Log.At(m.Prev.Index+uint64(len(m.Entries)))
		r.following.same = max(r.following.same, reply.At.Index)
		r.Commit(min(m.LeaderCommit, reply.At.Index))
	}
	return reply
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
	if last < r.LastApplied {
		r.reading.whole = false
	}
	r.Rewind(last)
}
