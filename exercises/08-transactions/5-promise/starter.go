//go:build starter

package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// prepare locks the keys of req. As in the other requests, rec is the group's record of that
// transaction.
//
// EXERCISE 8.5: this version writes at once and remembers nothing.
func (m *Map) prepare(v kv.Version, req Request, rec txnRecord) kv.Result {
	return m.ApplyTxn(v, *req.Txn)
}

// commitPrimary is the commit point.
//
// EXERCISE 8.5: this version writes and remembers nothing, so no request is ever too late.
func (m *Map) commitPrimary(v kv.Version, req Request, rec txnRecord) kv.Result {
	return m.ApplyTxn(v, *req.Txn)
}

// commitPrepared writes what was prepared.
//
// EXERCISE 8.5: this version has nothing left to write.
func (m *Map) commitPrepared(v kv.Version, rec txnRecord) kv.Result {
	return m.ApplyTxn(v, mvcc.Txn{})
}

// abort makes sure that the transaction never commits in this group, unless it already has.
//
// EXERCISE 8.5: this version says yes and does nothing.
func (m *Map) abort(v kv.Version, req Request, rec txnRecord) kv.Result {
	return m.ApplyTxn(v, mvcc.Txn{})
}
