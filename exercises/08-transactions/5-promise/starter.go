//go:build starter

package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// applyPromise holds the keys of p, whose JSON is text.
//
// EXERCISE 8.5: this version writes at once and remembers nothing.
func (m *Map) applyPromise(v kv.Version, p Part, text []byte) kv.Result {
	return m.Try(v, *p.Txn)
}

// applyOutcome notes that the transaction has happened (Decide) or never will (Cancel).
//
// EXERCISE 8.5: this version writes and remembers nothing, so no request is ever too late.
func (m *Map) applyOutcome(v kv.Version, p Part) kv.Result {
	return m.Try(v, *p.Txn)
}

// applyKeep writes what was promised.
//
// EXERCISE 8.5: this version has nothing left to write.
func (m *Map) applyKeep(v kv.Version, p Part) kv.Result {
	return m.Try(v, mvcc.Txn{})
}

// applyForget drops the note, and the promise if there is one.
//
// EXERCISE 8.5: this version has nothing to drop.
func (m *Map) applyForget(v kv.Version, p Part) kv.Result {
	return m.Try(v, mvcc.Txn{})
}
