package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// applyPart carries out p, whose JSON is text. Among promise, decide and cancel, the first to
// arrive wins, and the others are too late. Repeating a request does no harm.
func (m *Map) applyPart(v kv.Version, p Part, text []byte) kv.Result {
	switch p.Do {
	case Promise:
		return m.applyPromise(v, p, text)
	case Keep:
		return m.applyKeep(v, p)
	case Forget:
		return m.applyForget(v, p)
	default: // Decide or Cancel
		return m.applyOutcome(v, p)
	}
}

// applyPromise holds the keys of p, if everything is still as its transaction saw it.
func (m *Map) applyPromise(v kv.Version, p Part, text []byte) kv.Result {
	if m.Open.Has(p.ID) {
		return m.alreadyDone(v)
	}
	note := m.Get(noteKey(p.ID))
	if note.Exists() {
		return m.tooLate(v, note)
	}
	if r, stopped := m.stop(v, *p.Txn); stopped {
		return r
	}

	conditions := mvcc.Txn{If: p.Txn.If, At: p.Txn.At, Ranges: p.Txn.Ranges}
	r := m.Try(v, conditions, kv.Put(noteKey(p.ID), text))
	if r.Status == kv.Done {
		m.Open = append(m.Open, p)
	}
	return r
}

// applyOutcome notes that the transaction has happened (Decide) or never will (Cancel). A decision
// does its writes in the same entry. A cancellation has none.
func (m *Map) applyOutcome(v kv.Version, p Part) kv.Result {
	note := m.Get(noteKey(p.ID))
	sameOutcome := Do(note.Value) == p.Do
	if sameOutcome {
		return m.alreadyDone(v)
	}
	if note.Exists() {
		return m.tooLate(v, note)
	}
	if p.Do == Decide {
		if r, stopped := m.stop(v, *p.Txn); stopped {
			return r
		}
	}

	return m.Try(v, *p.Txn, kv.Put(noteKey(p.ID), []byte(p.Do)))
}

// applyKeep writes what was promised. It checks no conditions: the promise has kept them true.
func (m *Map) applyKeep(v kv.Version, p Part) kv.Result {
	promised, wasOpen := m.release(p.ID)
	if !wasOpen {
		return m.alreadyDone(v)
	}

	writes := mvcc.Txn{Put: promised.Txn.Put, Delete: promised.Txn.Delete}
	return m.Try(v, writes, kv.Delete(noteKey(p.ID)))
}

// applyForget drops the note, and the promise if there is one.
func (m *Map) applyForget(v kv.Version, p Part) kv.Result {
	m.release(p.ID)
	return m.Try(v, mvcc.Txn{}, kv.Delete(noteKey(p.ID)))
}
