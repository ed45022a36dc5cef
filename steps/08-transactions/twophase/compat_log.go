package twophase

import (
	"bytes"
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

// applyJSON carries out the part whose JSON is text.
func (m *Map) applyJSON(v kv.Version, text []byte) (kv.Result, error) {
	var p Part
	if err := mvcc.Decode(text, &p); err != nil {
		return kv.Result{}, unreadable(err)
	}

	_, isOlder := translations[p.Do]
	if isOlder || p.Do == Forget {
		p.Txn = new(p.Share())
		return m.indexing(p.translated(), func(n note) kv.Result { return m.applyOlder(v, p, n, text) }), nil
	}
	if p = p.translated(); !p.hasRightFields() { // a later version wrote this entry
		return kv.Result{}, unreadable(fmt.Errorf("unknown action %+.20q", p.Do))
	}
	return m.applyPart(v, p), nil
}

// applyOlder compares no contents and leaves no note after Keep or Forget.
func (m *Map) applyOlder(v kv.Version, p Part, n note, text []byte) kv.Result {
	key := noteKey(p.ID)
	switch {
	case p.Do == Forget:
		return m.Try(v, mvcc.Txn{}, kv.Delete(key))
	case p.Do == Keep && n.state == prepared:
		return m.Try(v, writesOf(n.part), kv.Delete(key))
	case p.Do == Keep, p.Do == Promise && n.state == prepared, p.Do == Decide && n.state == committed, p.Do == Cancel && n.state == aborted:
		return m.alreadyDone(v)
	case n.state != unknown:
		return m.refuse(v, n)
	case p.Do == Cancel:
		return m.Try(v, mvcc.Txn{}, kv.Put(key, []byte(p.Do)))
	}

	if r, stopped := m.stop(v, *p.Txn); stopped {
		return r
	}
	if p.Do == Promise {
		return m.Try(v, conditionsOf(p), kv.Put(key, text))
	}
	return m.Try(v, *p.Txn, kv.Put(key, []byte(p.Do)))
}
