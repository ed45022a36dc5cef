package mvcc

// This file adapts Map to the interfaces of the state machine and the server.

import (
	"iter"

	"zeyrho/steps/01-map/kv"
)

// Apply implements machine.Map. The entry is a put or a delete of one key.
func (m *Map) Apply(e kv.Entry) kv.Result {
	m.countBytesAndEvict(e.Command)
	return m.Map.Apply(e)
}

// Change implements machine.Changer. The entry is a transaction.
func (m *Map) Change(v kv.Version, entry []byte) (kv.Result, error) {
	t, err := DecodeEntry(entry)
	if err != nil {
		return kv.Result{}, err
	}
	return m.ApplyTxn(v, t), nil
}

// View is the read-only interface of a Map, and of its read snapshots.
type View interface {
	Get(key string) kv.Item
	Scan(r kv.Range) kv.Page
	From(key string) iter.Seq[kv.Item]
}

// ViewAt returns the read snapshot with the given timestamp as a View, or nil if that snapshot is not kept.
func (m *Map) ViewAt(timestamp kv.Version) View {
	if frozen := m.At(timestamp); frozen != nil {
		return frozen
	}
	return nil
}
