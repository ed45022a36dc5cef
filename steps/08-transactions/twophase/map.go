// Package twophase answers: how can a group of nodes say yes before it knows whether the others
// will?
//
// It writes down what it would do and holds the keys. From then on it may not change its mind. If
// it hears that the whole transaction has happened, it does what it promised. If it hears that it
// has not, it releases the keys. The promise and its end are both entries in the group's log. So it
// does not matter which node leads by then, or whether the client that asked for the promise is
// still alive.
package twophase

import (
	"bytes"
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// Map is an mvcc.Map that can make promises.
//
// Invariants:
//   - Everything it knows about a transaction across groups is in a note. A note is a key of the
//     tree, noteKey(ID), so it is in every snapshot, but no client can name it.
//   - Open holds the notes that are promises.
//   - The keys that a promise has seen, or will write, do not change until the promise ends.
type Map struct {
	*mvcc.Map
	Open Promises

	// Veto, if not nil, lets an outer map refuse a write, a transaction, a prepare or a primary's
	// commit when its entry is applied. It is called with the keys that the entry needs, unless the
	// entry is a copy of an earlier one. After a veto no key changes, and r is the answer.
	Veto func(need mvcc.Txn) (r kv.Result, vetoed bool)
}

// Over returns a map whose keys are in t.
func Over(t *tree.Map) *Map { return &Map{Map: mvcc.Over(t), Open: In(t)} }

// Apply implements machine.Map.
func (m *Map) Apply(e kv.Entry) kv.Result {
	if r, stopped := m.stop(e.Version, Write(e.Command.Key)); stopped {
		return r
	}
	return m.Map.Apply(e)
}

// Change implements machine.Changer.
func (m *Map) Change(v kv.Version, what []byte) (kv.Result, error) {
	if text, isPart := bytes.CutPrefix(what, partPrefix); isPart {
		p := Part{Txn: new(mvcc.Txn)}
		if err := mvcc.Decode(text, &p); err != nil {
			return kv.Result{}, unreadable(err)
		}
		if !slices.Contains([]Do{Promise, Decide, Cancel, Keep, Forget}, p.Do) { // from a later version
			return kv.Result{}, unreadable(fmt.Errorf("unknown action %+.20q", p.Do))
		}
		return m.applyPart(v, p, text), nil
	}

	var t mvcc.Txn
	if err := mvcc.Decode(what, &t); err != nil {
		return kv.Result{}, unreadable(err)
	}
	if r, stopped := m.stop(v, t); stopped {
		return r, nil
	}
	return m.Try(v, t), nil
}

func unreadable(err error) error {
	return fmt.Errorf("a transaction: %w: %w", machine.ErrRecord, err)
}

// skip uses up version v and changes nothing.
func (m *Map) skip(v kv.Version) {
	keys := m.Map.Map // the tree under the mvcc.Map
	keys.Change(v)
}

// stop reports whether the entry at v cannot have the keys in need now. If so, r is its answer.
func (m *Map) stop(v kv.Version, need mvcc.Txn) (r kv.Result, stopped bool) {
	if m.Veto != nil {
		if r, vetoed := m.Veto(need); vetoed {
			m.skip(v)
			return r, true
		}
	}
	if m.Open.InTheWay(need) != nil {
		return m.putOff(v), true
	}
	return kv.Result{}, false
}

// putOff answers a request that has to wait until a promise has ended: see machine.Changer.
func (m *Map) putOff(v kv.Version) kv.Result {
	m.skip(v)
	return kv.Result{}
}

// WasPutOff reports whether r answers a request that had a promise in its way. Nothing has
// happened, and the request may be logged again.
func WasPutOff(r kv.Result) bool { return r.Status == 0 }

// alreadyDone answers a request that has been carried out before.
func (m *Map) alreadyDone(v kv.Version) kv.Result {
	return m.Try(v, mvcc.Txn{})
}

// tooLate answers a request that has lost to the one that wrote note.
func (m *Map) tooLate(v kv.Version, note kv.Item) kv.Result {
	m.skip(v)
	return kv.Result{Status: kv.Conflict, Version: note.Version}
}

// release removes the promise to the transaction id from Open and returns it. It reports whether
// there was one.
func (m *Map) release(id string) (Part, bool) {
	i := m.Open.index(id)
	if i < 0 {
		return Part{}, false
	}

	p := m.Open[i]
	m.Open = slices.Delete(m.Open, i, i+1)
	return p, true
}

// In returns the promises in a tree.
func In(t Tree) Promises {
	if m, ok := t.(*Map); ok {
		return m.Open
	}

	var all Promises
	for it := range t.From(hidden) {
		if isPromise(it) {
			var p Part
			_ = mvcc.Decode(it.Value, &p) // it was decoded once already, when it was applied
			all = append(all, p)
		}
	}
	return all
}

// Status returns what GET /status says about the promises.
func (m *Map) Status() map[string]any { return map[string]any{"promises": len(m.Open)} }
