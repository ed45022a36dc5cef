package twophase

import (
	"sort"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// index holds what could be found out from the notes, but only by reading all of them.
type index struct {
	notes  int            // how many notes there are
	places map[string]int // where each prepared transaction is in Open
	locks  Locks
	past   []pastLocks // the locks after each recent change, oldest first
}

// pastLocks is the locks from the entry at version since until their next change.
type pastLocks struct {
	since kv.Version
	Locks
}

// maxPast is for how many changes of a lock the earlier locks are remembered. A reader of an older
// read snapshot finds the locks in the notes.
const maxPast = 1 << 15

// indexing calls apply with the note about the transaction of p. Then it brings the index up to
// date with whatever apply has done to that note.
func (m *Map) indexing(p Part, apply func(note) kv.Result) kv.Result {
	before := m.note(p.ID)
	r := apply(before)
	after := m.note(p.ID)
	if after.state == before.state {
		return r
	}

	switch {
	case before.state == unknown:
		m.notes++
	case after.state == unknown:
		m.notes--
	}
	switch {
	case after.state == prepared:
		m.lock(decodePrepared(m.Get(noteKey(p.ID)).Value)) // a copy, so that it outlives the entry
		m.rememberLocks()
	case before.state == prepared:
		m.unlock(p.ID)
		m.rememberLocks()
	}
	return r
}

// Prepared returns Open, for a caller who has m behind an interface.
func (m *Map) Prepared() Prepared { return m.Open }

// Find returns the prepare of the transaction id, and reports whether it is in Open.
func (m *Map) Find(id string) (Part, bool) {
	i, ok := m.places[id]
	if !ok {
		return Part{}, false
	}
	return m.Open[i], true
}

// lock adds p to Open and locks its keys.
func (m *Map) lock(p Part) {
	if m.places == nil {
		m.places = map[string]int{}
	}
	m.places[p.ID] = len(m.Open)
	m.Open = append(m.Open, p)
	m.locks = m.locks.with(p)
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

	m.Open[last] = Part{}
	m.Open = m.Open[:last]
	delete(m.places, id)
}

// rememberLocks keeps the current locks for readers of the past.
func (m *Map) rememberLocks() {
	m.past = append(m.past, pastLocks{m.Applied(), m.locks})
	tooOld := func(p pastLocks) bool { return m.locks.changes-p.changes > maxPast || len(m.past) > maxPast }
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

// ViewOf returns then, which At has returned, in a form in which LocksIn finds the locks at once.
func (m *Map) ViewOf(then *tree.Frozen) mvcc.View {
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
