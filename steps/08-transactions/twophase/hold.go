package twophase

import "zeyrho/steps/01-map/kv"

// A read-only transaction needs its keys in several groups to stay unchanged while it reads them. So it takes
// a hold, which is a read lock on those keys, then reads, and then releases the hold.
//
// A group stores a hold just as it stores a prepare: as a transaction record in the state prepared, which
// locks the keys. But a hold has no writes and no primary, so the group is never in doubt, and may abort the
// hold without asking anybody. The reader finds out when its release is refused.

// hold takes a read lock on the keys of req. Unlike prepare, it has no versions to check, because the client
// reads the keys only after they are locked.
func (m *Map) hold(v kv.Version, req Request, rec txnRecord) kv.Result {
	if rec.state != unknown {
		return m.repeat(v, req, rec)
	}

	if m.locks.Block(*req.Txn) {
		return m.deferEntry(v)
	}
	return m.save(v, recordPrepared(req))
}

// release ends a hold (a read lock), and so unlocks its keys. It fails if the hold was aborted. So a successful
// release tells the client that the keys stayed locked the whole time.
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
