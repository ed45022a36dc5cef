// Package twophase implements the participant in two-phase commit. Package coordinator implements the coordinator.
//
// To prepare, a group persists what it would write, locks the keys, and votes yes. From then on it may not
// change its mind. If it hears that the transaction has committed, it applies the prepared writes. If it hears
// that the transaction has aborted, it releases the locks. The prepare and the outcome are both entries in the
// group's log. So it does not matter which node leads by then, or whether the coordinator is still alive. A
// read-only transaction takes a read lock, called a hold, instead: see hold.go.
//
// A duplicate of a request changes nothing, however late it comes. If the request has an Idempotency-Key, the
// session table ensures that, so a transaction that ends normally leaves nothing behind. Any other transaction
// leaves a transaction record forever: its ID and at most 42 bytes. While the record exists, a request with
// the same ID and other contents is refused.
//
// README.md is a lab, and the core is in these files:
//
//	coordinator/commit.go  sends the prepares, and then the commit to the primary
//	prepare_commit.go      prepares, commits or aborts at a participant
//	coordinator/settle.go  resolves a transaction whose coordinator has died
package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// Map wraps an mvcc.Map, so that it can take part in two-phase commit.
//
// Invariants:
//   - All that the Map knows about a multi-group transaction is in a transaction record. The record is a key
//     of the tree, recordKey(ID), so it is in every snapshot, but no client can name it.
//   - The fields Open and index are derived from the records. They let the Map find the transactions that block
//     an entry without scanning all records.
//   - The keys that a prepared transaction has read, or will write, do not change until it ends.
type Map struct {
	*mvcc.Map
	Open Prepared // the requests of the transactions that are prepared here, in any order; callers must not modify the slice
	index
}

// NewMap returns a Map that stores its keys in t. It rebuilds the index and the locks from the transaction
// records in t.
func NewMap(t *tree.Map) *Map {
	m := &Map{Map: mvcc.NewMap(t)}
	for range recordsIn(t) {
		m.records++
	}
	for _, req := range PreparedIn(t) {
		m.lock(req)
	}
	m.rememberLocks()
	return m
}

// MapOf returns its argument if that is a *Map, or the *Map that the argument embeds, or else nil.
func MapOf(m any) *Map {
	if outer, ok := m.(interface{ embedded() *Map }); ok {
		return outer.embedded()
	}
	return nil
}

func (m *Map) embedded() *Map { return m }

// Apply implements machine.Map. It defers the write if its key is locked.
func (m *Map) Apply(e kv.Entry) kv.Result {
	if len(m.Open) > 0 && m.locks.Block(Write(e.Command.Key)) {
		return m.deferEntry(e.Version)
	}
	return m.Map.Apply(e)
}

// Change implements machine.Changer. The entry is a Request, or an ordinary transaction.
func (m *Map) Change(v kv.Version, entry []byte) (kv.Result, error) {
	if len(m.Open) == 0 && !isRequest(entry) {
		return m.Map.Change(v, entry)
	}

	e, err := DecodeEntry(entry)
	if err != nil {
		return kv.Result{}, err
	}
	return m.ApplyEntry(v, e), nil
}

// ApplyEntry applies a decoded entry at version v.
func (m *Map) ApplyEntry(v kv.Version, e Entry) kv.Result {
	switch {
	case e.txn != nil && m.locks.Block(*e.txn):
		return m.deferEntry(v)
	case e.txn != nil:
		return m.ApplyTxn(v, *e.txn)
	case e.oldJSON != nil:
		return m.applyOlder(v, e)
	case e.unasked && m.isInDoubt(e.request.ID):
		return m.deferEntry(v)
	default:
		return m.applyRequest(v, e.request)
	}
}

// Needs returns the keys that e would read, write or lock if it were applied at version v. A wrapper such as
// rebalance.Map uses the result to check that this group owns those keys.
//
// The result ok is false if there is nothing to check. That is so if e only ends a transaction, or if the
// transaction already has a record, which alone determines the answer.
func (m *Map) Needs(v kv.Version, e Entry) (need mvcc.Txn, ok bool) {
	if e.txn != nil {
		return *e.txn, true
	}

	req := e.request
	if req.Txn == nil || m.recordOf(req.ID).state != unknown {
		return mvcc.Txn{}, false
	}
	need = *req.Txn
	if req.Do == Hold {
		need.At = v // a hold (read lock) has read nothing yet, so its read timestamp is the current version
	}
	return need, true
}

// applyRequest passes req to the function for its action, along with the transaction's record. Those functions
// write records; applyAndIndex then takes or releases the locks to match.
func (m *Map) applyRequest(v kv.Version, req Request) kv.Result {
	return m.applyAndIndex(req, func(rec txnRecord) kv.Result {
		switch req.Do {
		case Prepare:
			return m.prepare(v, req, rec)
		case Commit:
			if req.Txn != nil {
				return m.commitPrimary(v, req, rec)
			}
			return m.commitPrepared(v, rec)
		case Hold:
			return m.hold(v, req, rec)
		case Release:
			return m.release(v, rec)
		case Abort:
			return m.abort(v, req, rec)
		case Forget:
			return m.forget(v, req, rec)
		default:
			// Only a bug leads here. Refusing the request would be worse than a panic. Clients would see the refusal,
			// but once the bug was fixed, replaying the log would give the same entry a different result.
			panic("applyRequest has no case for " + string(req.Do))
		}
	})
}

// isInDoubt reports whether the given transaction is in doubt: prepared in this group, and still waiting for the
// primary's decision.
func (m *Map) isInDoubt(id string) bool {
	open, _ := m.Find(id)
	return open.Do == Prepare
}

// Status returns the field that this map adds to GET /status: the number of prepared transactions.
func (m *Map) Status() map[string]any {
	return map[string]any{"prepared": len(m.Open)}
}
