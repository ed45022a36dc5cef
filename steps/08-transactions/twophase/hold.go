package twophase

import "zeyrho/steps/01-map/kv"

// A transaction that only reads needs its keys in several groups to stay unchanged while it looks at
// them. So it asks for a hold, looks, and releases the hold.
//
// A group stores a hold just as it stores a prepare: as a record in the state prepared, which locks the
// keys. But a hold has no writes and no primary, so the group is never in doubt, and may abort the hold
// without asking anybody. The reader learns of that when its release is refused.

// hold locks the keys of req. Unlike prepare, it takes no vote, because the reader has seen nothing yet.
func (m *Map) hold(v kv.Version, req Request, rec txnRecord) kv.Result {
	if rec.state != unknown {
		return m.repeat(v, req, rec)
	}

	if m.locks.Block(*req.Txn) {
		return m.deferEntry(v)
	}
	return m.save(v, recordPrepared(req))
}

// release ends a hold. It says yes only if the keys have been locked all along.
func (m *Map) release(v kv.Version, rec txnRecord) kv.Result {
	isStillHeld := rec.state == prepared && rec.request.Do == Hold
	wasReleased := rec.state == committed
	switch {
	case isStillHeld:
		return m.save(v, recordEnd(rec.request, committed))
	case wasReleased:
		return m.alreadyDone(v)
	default: // the hold was aborted, or there never was one
		return m.refuse(v, rec)
	}
}
