package replication

import (
	"bytes"
	"hash/crc32"

	"zeyrho/steps/05-replication/node"
)

// Everything else in this package trusts that one position never has two contents. That holds as
// long as a leader remembers what it wrote. But a log can lose its end without a trace: it may be
// cut between two frames, or restored from a backup. A leader that restarts on such a log gives old
// positions to new entries. Only its followers can tell, and this file is how they do.
//
// A shortcut: only the entries that a message mentions are compared, not the whole log before them.
// With a chain of checksums, each entry would vouch for all earlier ones.

// compareBytes is about how much of the log is read at a time.
const compareBytes = 64 << 10

// firstDifference returns the first position that holds one record in m and another in this log.
// A message from a leader that has been replaced is not compared.
func (r *Replication) firstDifference(m AppendEntries) (at node.Position, differs bool) {
	fromLeader := m.ClusterID == r.Log.ClusterID && m.Term >= r.Term
	if !fromLeader || !r.Log.Has(m.Prev) {
		return at, false
	}
	if m.PrevSum != 0 {
		sum := r.checksum(m.Prev.Index)
		if sum != 0 && sum != m.PrevSum {
			return m.Prev, true
		}
	}

	var own []node.Entry // this log's entries, from the position of e on
	for _, e := range m.Entries {
		if !r.Log.Has(e.Position) {
			break // appendEntries deals with new positions and with conflicting ones
		}
		if e.Index < r.Log.First() {
			continue
		}
		if len(own) == 0 {
			own = r.From(e.Index, compareBytes)
		}
		if len(own) == 0 {
			break // the disk has failed, and the node with it
		}

		if !bytes.Equal(e.Record, own[0].Record) {
			return e.Position, true
		}
		own = own[1:]
	}
	return at, false
}

// prevSum returns the PrevSum for m. The heartbeats to a follower that is far behind go without, so
// that a dead node does not make its leader read the journal again and again.
func (r *Replication) prevSum(m AppendEntries) uint32 {
	if len(m.Entries) == 0 && m.Prev.Index < m.Last {
		return 0
	}
	return r.checksum(m.Prev.Index)
}

// checksum returns a checksum of the record at index. It is 0 only if the log lacks that record.
func (r *Replication) checksum(index uint64) uint32 {
	if index < r.Log.First() || index > r.Log.Last().Index {
		return 0
	}
	entries := r.From(index, 0)
	if len(entries) == 0 {
		return 0 // the disk has failed, and the node with it
	}
	return crc32.ChecksumIEEE(entries[0].Record) | 1
}

// provesOwnLogTorn reports whether a shows that this node, which leads, has lost entries: the
// follower has more of this term's entries than it does, or different ones.
func (r *Replication) provesOwnLogTorn(a AppendEntriesReply) bool {
	forThisTerm := r.Leads && a.Term == r.Term && a.ClusterID == r.Log.ClusterID
	hasMore := r.Log.Last().Before(a.Last)
	return forThisTerm && (hasMore || a.Differs)
}
