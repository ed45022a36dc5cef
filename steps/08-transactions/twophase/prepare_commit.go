package twophase

import "zeyrho/steps/01-map/kv"

// Each function here applies one request, req. v is the version of the request's log entry, and rec is the group's
// record of the transaction. A request that carries conditions and writes (req.Txn) goes through three checks:
//
//  1. Is there a record already? Then the record decides the answer.
//  2. Is a key locked? Then the entry is deferred, and nothing happens for now.
//  3. Is everything that the transaction read unchanged? Then the vote is yes.

// prepare locks the keys of req, provided that the transaction's reads are all still up to date.
func (m *Map) prepare(v kv.Version, req Request, rec txnRecord) kv.Result {
	if rec.state != unknown {
		return m.repeat(v, req, rec)
	}
	if m.locks.Block(*req.Txn) {
		return m.deferEntry(v)
	}
	return m.vote(v, req, conditionsOf(req), recordPrepared(req))
}

// commitPrimary is the commit point. In one log entry, it applies the primary's own writes and records that
// the whole transaction has committed.
func (m *Map) commitPrimary(v kv.Version, req Request, rec txnRecord) kv.Result {
	if rec.state != unknown {
		return m.repeat(v, req, rec)
	}
	if m.locks.Block(*req.Txn) {
		return m.deferEntry(v)
	}
	return m.vote(v, req, *req.Txn, recordOutcome(req, committed))
}

// commitPrepared writes what was prepared. It checks no conditions: the locks have kept them true.
func (m *Map) commitPrepared(v kv.Version, rec txnRecord) kv.Result {
	switch rec.state {
	case prepared:
		return m.applyAndSave(v, writesOf(rec.request), recordEnd(rec.request, committed))
	case aborted:
		return m.refuse(v, rec)
	default:
		return m.alreadyDone(v)
	}
}

// abort makes sure that the transaction never commits in this group. It refuses if the commit has already happened.
//
// It leaves a record even if the group has never heard of the transaction. A slow coordinator's commit
// may still be on its way to the primary, and must be refused when it arrives.
func (m *Map) abort(v kv.Version, req Request, rec txnRecord) kv.Result {
	switch rec.state {
	case unknown:
		return m.save(v, recordOutcome(req, aborted))
	case prepared:
		return m.save(v, recordEnd(rec.request, aborted))
	case committed:
		return m.refuse(v, rec)
	default:
		return m.alreadyDone(v)
	}
}

// forget deletes the record of a finished transaction, but only if the request has an Idempotency-Key. Without
// that key, the record must stay, because nothing else can stop a late duplicate. forget aborts a transaction
// that is still prepared. If the request has no Idempotency-Key, forget also aborts an unknown transaction.
func (m *Map) forget(v kv.Version, req Request, rec txnRecord) kv.Result {
	switch {
	case req.Numbered && rec.state != prepared:
		return m.save(v, kv.Delete(recordKey(req.ID)))
	case rec.state == committed:
		return m.alreadyDone(v)
	default:
		return m.abort(v, req, rec)
	}
}
