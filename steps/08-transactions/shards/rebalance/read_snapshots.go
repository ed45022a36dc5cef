package rebalance

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// A read snapshot holds the keys that its group owned when the snapshot was taken. A later move changes which keys
// the group owns. The code in this file stops a transaction from relying on a snapshot from before such a move.

// splitPointsMovedSince reports whether a move may have invalidated a scan of transaction t. That is the case if t has
// scanned any range, and keys moved into or out of this group after t's read timestamp. The usual conflict check could
// miss the change, because moved keys keep their old versions.
func (m *Map) splitPointsMovedSince(t mvcc.Txn) bool {
	return len(t.Ranges) > 0 && t.At < m.State.Changed
}

// Conflict returns the keys and ranges that have changed since t read them, or nil if none has.
func (m *Map) Conflict(t mvcc.Txn) *mvcc.Conflict {
	if m.splitPointsMovedSince(t) {
		t.At = 0 // with read timestamp 0, every key in t's ranges counts as changed
	}
	return m.Map.Conflict(t)
}

// At returns the map as it was at version v, or nil if that read snapshot is not kept. A read snapshot expires when
// keys move into or out of the group, because it would show the wrong key range.
func (m *Map) At(v kv.Version) *tree.Frozen {
	if v < m.State.Changed {
		return nil
	}
	return m.Map.At(v)
}

// ViewAt implements wire.Map.
func (m *Map) ViewAt(timestamp kv.Version) mvcc.View { return m.ViewOf(m.At(timestamp)) }
