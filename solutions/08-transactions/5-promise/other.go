//go:build solution

package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

func (m *Map) applyPromise(v kv.Version, p Part, text []byte) kv.Result {
	if m.Open.Has(p.ID) {
		return m.alreadyDone(v)
	}

	conditions := *p.Txn
	conditions.Put = nil
	conditions.Delete = nil
	r := m.beFirst(v, p, conditions, text)
	if r.Status == kv.Done {
		m.Open = append(m.Open, p)
	}
	return r
}

func (m *Map) applyOutcome(v kv.Version, p Part) kv.Result {
	note := m.Get(noteKey(p.ID))
	if string(note.Value) == string(p.Do) {
		return m.alreadyDone(v)
	}
	return m.beFirst(v, p, *p.Txn, []byte(p.Do))
}

// beFirst carries out t and writes value as the note of p, unless there is a note already.
func (m *Map) beFirst(v kv.Version, p Part, t mvcc.Txn, value []byte) kv.Result {
	note := m.Get(noteKey(p.ID))
	if note.Exists() {
		return m.tooLate(v, note)
	}
	if m.Open.InTheWay(*p.Txn) != nil {
		return m.putOff(v)
	}
	return m.Try(v, t, kv.Put(noteKey(p.ID), value))
}

func (m *Map) applyKeep(v kv.Version, p Part) kv.Result {
	promised, wasOpen := m.release(p.ID)
	if !wasOpen {
		return m.alreadyDone(v)
	}

	writes := mvcc.Txn{Put: promised.Txn.Put, Delete: promised.Txn.Delete}
	return m.Try(v, writes, kv.Delete(noteKey(p.ID)))
}

func (m *Map) applyForget(v kv.Version, p Part) kv.Result {
	m.release(p.ID)
	return m.Try(v, mvcc.Txn{}, kv.Delete(noteKey(p.ID)))
}
