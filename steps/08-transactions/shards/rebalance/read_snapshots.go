package rebalance

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// A read snapshot shows the key range that its group had at the time. This file stops a transaction that began
// before a move from relying on that range afterwards.

// splitPointsMovedSince reports whether t has scanned a range, and keys have moved into or out of this group after
// t's read timestamp. Moved keys keep their old versions, so a range could look unchanged although it holds different keys.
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
