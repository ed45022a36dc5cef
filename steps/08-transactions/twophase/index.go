package twophase

import (
	"sort"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// index caches information about the transaction records, so that lookups need not scan them all. It can be
// rebuilt from the records.
type index struct {
	records   int            // how many transaction records there are
	positions map[string]int // for each prepared transaction's ID, its index in the slice Map.Open
	locks     Locks
	past      []pastLocks // recent states of the lock table, oldest first; a read snapshot looks up the locks of its time here
}

// pastLocks is the lock table as it was at an earlier time. The table was in force from the version pastLocks.since
// until the next lock was taken or released.
type pastLocks struct {
	since kv.Version
	Locks
}

// maxPast limits how many old lock tables are kept. A table is dropped once it is more than maxPast changes old, where
// a change is one lock taken or released. If a read snapshot needs a dropped table, LocksIn rebuilds the locks from
// the transaction records.
var maxPast = 1 << 15

// applyAndIndex looks up the record of req's transaction, and passes it to the given function, which applies req. If
// the function changes the transaction's state, applyAndIndex updates the index and the locks to match.
func (m *Map) applyAndIndex(req Request, apply func(txnRecord) kv.Result) kv.Result {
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
		// req shares memory with its log entry, and the lock lives longer than that entry. So store a separate copy of the
		// request with the lock, decoded from the transaction record.
		m.lock(decodePrepared(m.Get(recordKey(req.ID)).Value))
		m.rememberLocks()
	case before.state == prepared:
		m.unlock(req.ID)
		m.rememberLocks()
	}
	return r
}

// Prepared returns the prepared transactions, m.Open. It is for callers that use m through an interface, and so
// cannot read the field.
func (m *Map) Prepared() Prepared { return m.Open }

// Find looks up a transaction by its ID. If the transaction is prepared in this group, Find returns its prepare or
// hold (read lock) request, and true.
func (m *Map) Find(id string) (Request, bool) {
	i, ok := m.positions[id]
	if !ok {
		return Request{}, false
	}
	return m.Open[i], true
}

// lock adds req to the list of prepared transactions, m.Open, and locks its keys.
func (m *Map) lock(req Request) {
	if m.positions == nil {
		m.positions = map[string]int{}
	}
	m.positions[req.ID] = len(m.Open)
	m.Open = append(m.Open, req)
	m.locks = m.locks.with(req)
}

// unlock removes the transaction with that ID from m.Open and releases its locks. The last element of m.Open moves
// into the free slot.
func (m *Map) unlock(id string) {
	i, ok := m.positions[id]
	if !ok {
		return
	}

	last := len(m.Open) - 1
	m.locks = m.locks.without(m.Open[i])
	m.Open[i] = m.Open[last]
	m.positions[m.Open[i].ID] = i

	m.Open[last] = Request{}
	m.Open = m.Open[:last]
	delete(m.positions, id)
}

// rememberLocks appends the current lock table to m.past, where read snapshots look up the locks of their time. It
// drops the tables that are too old.
func (m *Map) rememberLocks() {
	m.past = append(m.past, pastLocks{m.Applied(), m.locks})
	tooOld := func(past pastLocks) bool { return m.locks.changes-past.changes > maxPast || len(m.past) > maxPast }
	for tooOld(m.past[0]) {
		m.past[0] = pastLocks{} // so that the garbage collector can free the locks
		m.past = m.past[1:]
	}
}

// readSnapshot is a read snapshot of a Map, together with the locks that were held at its timestamp.
type readSnapshot struct {
	*tree.Frozen
	locks Locks
}

// ViewAt implements wire.Map. It returns the read snapshot at a timestamp, with the locks of that time: see ViewOf.
func (m *Map) ViewAt(timestamp kv.Version) mvcc.View { return m.ViewOf(m.At(timestamp)) }

// ViewOf takes a read snapshot that Map.At returned, and attaches the locks that were held at the snapshot's timestamp.
// LocksIn then need not scan the transaction records. If those locks are no longer kept, ViewOf returns the snapshot
// alone. For a nil snapshot it returns nil.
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
