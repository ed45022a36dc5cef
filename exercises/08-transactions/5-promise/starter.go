//go:build starter

package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// prepare locks the keys of p. As in the other requests, n is the group's note about that
// transaction.
//
// EXERCISE 8.5: this version writes at once and remembers nothing.
func (m *Map) prepare(v kv.Version, p Part, n note) kv.Result {
	return m.ApplyTxn(v, *p.Txn)
}

// commitPrimary is the commit point.
//
// EXERCISE 8.5: this version writes and remembers nothing, so no request is ever too late.
func (m *Map) commitPrimary(v kv.Version, p Part, n note) kv.Result {
	return m.ApplyTxn(v, *p.Txn)
}

// commitPrepared writes what was prepared.
//
// EXERCISE 8.5: this version has nothing left to write.
func (m *Map) commitPrepared(v kv.Version, n note) kv.Result {
	return m.ApplyTxn(v, mvcc.Txn{})
}

// abort makes sure that the transaction never commits in this group, unless it already has.
//
// EXERCISE 8.5: this version says yes and does nothing.
func (m *Map) abort(v kv.Version, p Part, n note) kv.Result {
	return m.ApplyTxn(v, mvcc.Txn{})
}
