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
	past      []pastLocks // recent versions of the locks, oldest first, for read snapshots
}

// pastLocks is the lock table as it was at an earlier time. The field since is the version of the log entry that
// produced this table, which stayed in force until the next lock was taken or released.
type pastLocks struct {
	since kv.Version
	Locks
}

// maxPast limits how many old lock tables are kept: a table is dropped once maxPast locks have been taken or released
// after it. For a read snapshot whose table is gone, LocksIn rebuilds the locks from the transaction records.
var maxPast = 1 << 15

// applyAndIndex calls the function apply with the current record of req's transaction. If that call changes the
// record, applyAndIndex updates the index and the locks to match.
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
		// req points into the log entry's memory, which the lock will outlive, so lock a copy decoded from the record.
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

// Find returns the prepare or hold request of the transaction id, and reports whether that transaction is
// prepared here.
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

// ViewOf pairs a read snapshot from At (the parameter then) with the locks that were held at its timestamp, so that
// LocksIn need not scan the transaction records. If those locks are no longer kept, it returns the snapshot alone.
// For a nil snapshot it returns nil.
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
