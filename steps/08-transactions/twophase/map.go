// Package twophase answers: how can a group of nodes say yes before it knows whether the others
// will?
//
// It prepares: it writes down what it would do and locks the keys. From then on it may not change
// its mind. If it hears that the whole transaction has committed, it carries out the prepared writes. If
// it hears that the transaction has aborted, it releases the keys. The prepare and its end are both entries in
// the group's log. So it does not matter which node leads by then, or whether the coordinator is
// still alive. This is a participant's side of two-phase commit; package coordinator has the
// other side.
//
// A transaction that only reads asks for less: see hold.go.
//
// A copy of a request changes nothing, however late it comes. For a numbered request the session
// table sees to that, so a transaction that ends in good order leaves nothing behind. Any other
// transaction leaves a note forever: its ID and at most 42 bytes. While a note exists, the same ID
// with other contents is refused.
//
// Read part.go and prepare_commit.go first, and then notes.go, locks.go and this file. The others parse,
// encode and index what those decide. Skip old_logs.go.
package twophase

import (
	"bytes"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/internal/unasked"
	"zeyrho/steps/08-transactions/mvcc"
)

// Map is an mvcc.Map that can take part in two-phase commit.
//
// Invariants:
//   - Everything it knows about a transaction across groups is in a note. A note is a key of the
//     tree, noteKey(ID), so it is in every snapshot, but no client can name it.
//   - Open and the index follow from the notes. With them, no entry has to look at other
//     transactions than those in its way.
//   - The keys that a prepared transaction has seen, or will write, do not change until it ends.
type Map struct {
	*mvcc.Map
	Open Prepared // the prepared parts, in any order; the caller must not modify it
	index

	// Veto, if not nil, lets an outer map refuse a write, a transaction, a prepare or a primary's
	// commit when its entry is applied. It is called with the keys that the entry needs, unless the
	// entry is a copy of an earlier one. After a veto no key changes, and r is the answer.
	Veto func(need mvcc.Txn) (r kv.Result, vetoed bool)
}

// Over returns a map whose keys are in t.
func Over(t *tree.Map) *Map {
	m := &Map{Map: mvcc.Over(t)}
	m.Stop = m.stop
	for range notesIn(t) {
		m.notes++
	}
	for _, p := range PreparedIn(t) {
		m.lock(p)
	}
	m.rememberLocks()
	return m
}

// Apply implements machine.Map.
func (m *Map) Apply(e kv.Entry) kv.Result {
	if r, stopped := m.stop(e.Version, Write(e.Command.Key)); stopped {
		return r
	}
	return m.Map.Apply(e)
}

// Change implements machine.Changer. The entry is a Part, or an ordinary transaction. That goes
// to the mvcc.Map, which asks stop whether its keys are free.
func (m *Map) Change(v kv.Version, what []byte) (kv.Result, error) {
	if bytes.HasPrefix(what, recordPrefix) {
		p, err := Decode(what)
		if err != nil {
			return kv.Result{}, unreadable(err)
		}
		return m.applyPart(v, p), nil
	}
	if record, isUnasked := unasked.Cut(what); isUnasked {
		return m.applyUnasked(v, record)
	}
	if text, isJSON := bytes.CutPrefix(what, jsonPrefix); isJSON { // see old_logs.go
		return m.applyJSON(v, text)
	}
	return m.Map.Change(v, what)
}

// applyPart hands p to the function for its request, along with the note about its transaction.
// Those functions write notes; indexing then takes or releases the locks to match.
func (m *Map) applyPart(v kv.Version, p Part) kv.Result {
	return m.indexing(p, func(n note) kv.Result {
		switch p.Do {
		case Prepare:
			return m.prepare(v, p, n)
		case Commit:
			if p.Txn != nil {
				return m.commitPrimary(v, p, n)
			}
			return m.commitPrepared(v, n)
		case Hold:
			return m.hold(v, p, n)
		case Release:
			return m.release(v, n)
		case Abort:
			return m.abort(v, p, n)
		case Forget:
			return m.forget(v, p, n)
		default: // a refusal would be an outcome, and the corrected program would replay it differently
			panic("applyPart has no case for " + string(p.Do))
		}
	})
}

// applyUnasked carries out a part unless its transaction is in doubt here: see package unasked.
func (m *Map) applyUnasked(v kv.Version, record []byte) (kv.Result, error) {
	p, err := Decode(record)
	if err != nil {
		return kv.Result{}, unreadable(err)
	}
	if open, _ := m.Find(p.ID); open.Do == Prepare {
		return m.putOff(v), nil
	}
	return m.applyPart(v, p), nil
}

func unreadable(err error) error {
	return fmt.Errorf("a transaction: %w: %w", machine.ErrRecord, err)
}

// Status returns what GET /status says about the prepared transactions.
func (m *Map) Status() map[string]any {
	return map[string]any{"prepared": len(m.Open)}
}
