package rebalance

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// A read snapshot shows the share that its group had then. This file keeps a transaction that began
// before a move from relying on that share afterwards.

// splitPointsMovedSince reports whether keys have come or gone since t read its ranges. They keep their
// versions, so a range could look unchanged although it holds other keys.
func (m *Map) splitPointsMovedSince(t mvcc.Txn) bool {
	return len(t.Ranges) > 0 && t.At < m.State.Changed
}

// Conflict returns what has changed since t saw it, or nil if nothing has.
func (m *Map) Conflict(t mvcc.Txn) *mvcc.Conflict {
	if m.splitPointsMovedSince(t) {
		t.At = 0 // every key in its ranges counts as new
	}
	return m.Map.Conflict(t)
}

// At returns the map as it was at v, or nil if that read snapshot is not kept. A read snapshot ends
// when keys come or go, because it would show the wrong share.
func (m *Map) At(v kv.Version) *tree.Frozen {
	if v < m.State.Changed {
		return nil
	}
	return m.Map.At(v)
}

// ViewAt implements wire.Map.
func (m *Map) ViewAt(timestamp kv.Version) mvcc.View { return m.ViewOf(m.At(timestamp)) }
