package twophase

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// This file is not part of the lesson. Older logs hold parts as JSON. A log must always add up to
// the same state, so those entries keep the rules under which they were written.

// jsonPrefix precedes a part that is in the log as JSON.
var jsonPrefix = []byte("part ")

// Record returns the entry of the log for a part in JSON. A byte order mark was never logged.
func Record(text []byte) []byte {
	return slices.Concat(jsonPrefix, bytes.TrimPrefix(text, []byte("\ufeff")))
}

// The actions that only older logs have.
const (
	oldPromise Do = "promise" // Prepare
	oldDecide  Do = "decide"  // Commit with a share
	oldKeep    Do = "keep"    // Commit without a share
	oldCancel  Do = "cancel"  // Abort, but refused once the transaction is prepared
)

var translations = map[Do]Do{oldPromise: Prepare, oldDecide: Commit, oldKeep: Commit, oldCancel: Abort}

// translated returns p with today's word for its action.
func (p Part) translated() Part {
	p.Do = cmp.Or(translations[p.Do], p.Do)
	return p
}

// decodeJSON returns the part whose JSON is text, with its action as it was logged.
func decodeJSON(text []byte) (Part, error) {
	var old struct {
		Part
		Home string `json:"home"` // the older name of Primary
	}
	err := mvcc.DecodeJSON(text, &old)
	old.Primary = cmp.Or(old.Primary, old.Home)
	return old.Part, err
}

// applyJSON carries out the part whose JSON is text.
func (m *Map) applyJSON(v kv.Version, text []byte) (kv.Result, error) {
	p, err := decodeJSON(text)
	if err != nil {
		return kv.Result{}, unreadable(err)
	}

	_, isOlder := translations[p.Do]
	if isOlder || p.Do == Forget {
		p.Txn = new(p.Share())
		return m.indexing(p.translated(), func(n note) kv.Result { return m.applyOlder(v, p, n, text) }), nil
	}
	if !p.hasRightFields() { // a later version wrote this entry
		return kv.Result{}, unreadable(fmt.Errorf("unknown action %+.20q", p.Do))
	}
	return m.applyPart(v, p), nil
}

// applyOlder compares no contents and leaves no note after oldKeep or Forget.
func (m *Map) applyOlder(v kv.Version, p Part, n note, text []byte) kv.Result {
	key := noteKey(p.ID)
	switch {
	case p.Do == Forget:
		return m.ApplyTxn(v, mvcc.Txn{}, kv.Delete(key))
	case p.Do == oldKeep && n.state == prepared:
		return m.ApplyTxn(v, writesOf(n.part), kv.Delete(key))
	case p.Do == oldKeep, p.Do == oldPromise && n.state == prepared, p.Do == oldDecide && n.state == committed, p.Do == oldCancel && n.state == aborted:
		return m.alreadyDone(v)
	case n.state != unknown:
		return m.refuse(v, n)
	case p.Do == oldCancel:
		return m.ApplyTxn(v, mvcc.Txn{}, kv.Put(key, []byte(p.Do)))
	}

	if r, stopped := m.stop(v, *p.Txn); stopped {
		return r
	}
	if p.Do == oldPromise {
		return m.ApplyTxn(v, conditionsOf(p), kv.Put(key, text))
	}
	return m.ApplyTxn(v, *p.Txn, kv.Put(key, []byte(p.Do)))
}

// applyOlder writes notes of its own kind, which older snapshots hold too: a prepare as JSON, or the
// word "decide" or "cancel" without a checksum.

// parseOlderNote returns the note that is stored in it, without the part.
func parseOlderNote(it kv.Item) note {
	switch Do(it.Value) {
	case oldDecide:
		return note{state: committed, version: it.Version}
	case oldCancel:
		return note{state: aborted, version: it.Version}
	default:
		return note{state: prepared, version: it.Version}
	}
}

// fitsOlderOutcome reports whether p may be the request that left an outcome without a checksum.
// Only a primary wrote such notes.
func fitsOlderOutcome(p Part) bool { return p.Do == Commit }

// decodeOlderPrepared returns the prepare that an older note holds as JSON.
func decodeOlderPrepared(value []byte) Part {
	p, _ := decodeJSON(value) // it was decoded once already, when it was applied
	p.Txn = new(p.Share())
	return p.translated()
}
