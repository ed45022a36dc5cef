//go:build solution

package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

func (m *Map) prepare(v kv.Version, req Request, rec txnRecord) kv.Result {
	return m.beFirst(v, req, rec, conditionsOf(req), recordPrepared(req))
}

func (m *Map) commitPrimary(v kv.Version, req Request, rec txnRecord) kv.Result {
	return m.beFirst(v, req, rec, *req.Txn, recordOutcome(req, committed))
}

// beFirst applies t and the command yes, unless there is a record already.
func (m *Map) beFirst(v kv.Version, req Request, rec txnRecord, t mvcc.Txn, yes kv.Command) kv.Result {
	if rec.state != unknown {
		return m.repeat(v, req, rec)
	}
	if m.locks.Block(*req.Txn) {
		return m.deferEntry(v)
	}
	return m.vote(v, req, t, yes)
}

func (m *Map) commitPrepared(v kv.Version, rec txnRecord) kv.Result {
	if rec.state == prepared {
		return m.applyAndSave(v, writesOf(rec.request), recordEnd(rec.request, committed))
	}
	return m.confirm(v, rec, aborted)
}

func (m *Map) abort(v kv.Version, req Request, rec txnRecord) kv.Result {
	if rec.state == prepared {
		return m.save(v, recordEnd(rec.request, aborted))
	}
	if rec.state == unknown {
		return m.save(v, recordOutcome(req, aborted))
	}
	return m.confirm(v, rec, committed)
}

// confirm changes nothing, and says yes unless the transaction has had the opposite outcome.
func (m *Map) confirm(v kv.Version, rec txnRecord, opposite state) kv.Result {
	if rec.state == opposite {
		return m.refuse(v, rec)
	}
	return m.alreadyDone(v)
}
