package twophase

import (
	"sort"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// index holds what could be derived from the transaction records, but only by reading all of them.
type index struct {
	records int            // how many transaction records there are
	places  map[string]int // where each prepared transaction is in Open
	locks   Locks
	past    []pastLocks // the locks after each recent change, oldest first
}

// pastLocks is the locks from the entry at version since until their next change.
type pastLocks struct {
	since kv.Version
	Locks
}

// maxPast is for how many changes of a lock the earlier locks are remembered. A reader of an older
// read snapshot finds the locks in the records.
const maxPast = 1 << 15

// indexing calls apply with the record of the transaction of req. Then it brings the index up to
// date with whatever apply has done to that record.
func (m *Map) indexing(req Request, apply func(txnRecord) kv.Result) kv.Result {
	before := m.recordOf(req.ID)
	r := apply(before)
	after := m.recordOf(req.ID)
	if after.state == before.state {
		return r
	}

	switch {
	case before.state == unknown:
		m.records++
	case after.state == unknown:
		m.records--
	}
	switch {
	case after.state == prepared:
		m.lock(decodePrepared(m.Get(recordKey(req.ID)).Value)) // a copy, so that it outlives the entry
		m.rememberLocks()
	case before.state == prepared:
		m.unlock(req.ID)
		m.rememberLocks()
	}
	return r
}

// Prepared returns Open, for a caller who has m behind an interface.
func (m *Map) Prepared() Prepared { return m.Open }

// Find returns the prepare of the transaction id, and reports whether it is in Open.
func (m *Map) Find(id string) (Request, bool) {
	i, ok := m.places[id]
	if !ok {
		return Request{}, false
	}
	return m.Open[i], true
}

// lock adds req to Open and locks its keys.
func (m *Map) lock(req Request) {
	if m.places == nil {
		m.places = map[string]int{}
	}
	m.places[req.ID] = len(m.Open)
	m.Open = append(m.Open, req)
	m.locks = m.locks.with(req)
}

// unlock undoes lock. The last transaction in Open fills the gap.
func (m *Map) unlock(id string) {
	i, ok := m.places[id]
	if !ok {
		return
	}

	last := len(m.Open) - 1
	m.locks = m.locks.without(m.Open[i])
	m.Open[i] = m.Open[last]
	m.places[m.Open[i].ID] = i

	m.Open[last] = Request{}
	m.Open = m.Open[:last]
	delete(m.places, id)
}

// rememberLocks keeps the current locks for readers of the past.
func (m *Map) rememberLocks() {
	m.past = append(m.past, pastLocks{m.Applied(), m.locks})
	tooOld := func(past pastLocks) bool { return m.locks.changes-past.changes > maxPast || len(m.past) > maxPast }
	for tooOld(m.past[0]) {
		m.past[0] = pastLocks{} // so that the collector can free them
		m.past = m.past[1:]
	}
}

// readSnapshot is a Map as it once was, with the locks that it had then.
type readSnapshot struct {
	*tree.Frozen
	locks Locks
}

// ViewAt implements wire.Map: see ViewOf.
func (m *Map) ViewAt(timestamp kv.Version) mvcc.View { return m.ViewOf(m.At(timestamp)) }

// ViewOf returns then, a result of At, together with the locks at that time, so that LocksIn need not read
// every record. If then is nil, so is the view.
func (m *Map) ViewOf(then *tree.Frozen) mvcc.View {
	if then == nil {
		return nil
	}
	next := sort.Search(len(m.past), func(i int) bool { return m.past[i].since > then.Applied() })
	if next == 0 {
		return then
	}
	return readSnapshot{then, m.past[next-1].Locks}
}

func (m *Map) indexedLocks() Locks            { return m.locks }
func (then readSnapshot) indexedLocks() Locks { return then.locks }

// LocksIn returns the locks of the transactions that are prepared in t.
func LocksIn(t Tree) Locks {
	if indexed, ok := t.(interface{ indexedLocks() Locks }); ok {
		return indexed.indexedLocks()
	}
	return LocksOf(PreparedIn(t)...)
}
