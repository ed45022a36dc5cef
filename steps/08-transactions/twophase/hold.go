package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// A transaction that only reads needs its keys in several groups to stay unchanged while it looks at
// them. So it asks for a hold, looks, and releases the hold.
//
// A group stores a hold just as it stores a prepare: as a note in the state prepared, which locks the
// keys. But a hold has no writes and no primary, so the group is never in doubt, and may abort the hold
// without asking anybody. The reader learns of that when its release is refused.

// hold locks the keys of p. Unlike prepare, it takes no vote, because the reader has seen nothing yet.
func (m *Map) hold(v kv.Version, p Part, n note) kv.Result {
	if n.state != unknown {
		return m.repeat(v, p, n)
	}

	need := *p.Txn
	need.At = v // whatever has happened to the keys so far does not matter
	if r, stopped := m.stop(v, need); stopped {
		return r
	}
	return m.ApplyTxn(v, mvcc.Txn{}, notePrepared(p))
}

// release ends a hold. It says yes only if the keys have been locked all along.
func (m *Map) release(v kv.Version, n note) kv.Result {
	isStillHeld := n.state == prepared && n.part.Do == Hold
	wasReleased := n.state == committed
	switch {
	case isStillHeld:
		return m.ApplyTxn(v, mvcc.Txn{}, noteEnd(n.part, committed))
	case wasReleased:
		return m.alreadyDone(v)
	default: // the hold was aborted, or there never was one
		return m.refuse(v, n)
	}
}
