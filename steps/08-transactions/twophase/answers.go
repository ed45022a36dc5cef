package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// vote says yes to p if the conditions of t hold: it carries out t and the command yes. Otherwise
// it says no.
//
// A no must be final. Suppose p needs x to be absent, x exists, and the client is told that nothing
// has happened. Then x is deleted, and a delayed copy of p arrives, whose condition holds. If p is
// numbered, the session table stops that copy. Otherwise a note has to.
func (m *Map) vote(v kv.Version, p Part, t mvcc.Txn, yes kv.Command) kv.Result {
	if !p.Numbered && m.Conflict(t) != nil {
		m.ApplyTxn(v, mvcc.Txn{}, noteOutcome(p, aborted))
		return kv.Result{Status: kv.Conflict}
	}
	return m.ApplyTxn(v, t, yes)
}

// repeat answers a request with a share whose ID the group knows already. It says yes only to a
// copy of a request to which it said yes, and only if the transaction has not been aborted since.
func (m *Map) repeat(v kv.Version, p Part, n note) kv.Result {
	if n.state != aborted && n.isAbout(p) {
		return m.alreadyDone(v)
	}
	return m.refuse(v, n)
}

// stop reports whether the entry at v cannot have the keys in need now. If so, r is its answer.
func (m *Map) stop(v kv.Version, need mvcc.Txn) (r kv.Result, stopped bool) {
	if m.Veto != nil {
		if r, vetoed := m.Veto(need); vetoed {
			m.skip(v)
			return r, true
		}
	}
	if m.locks.Block(need) {
		return m.putOff(v), true
	}
	return kv.Result{}, false
}

// putOff answers a request that has to wait for a prepared transaction: see machine.Changer.
// The state machine cannot wait itself, because the entry that releases the lock comes later in its log.
func (m *Map) putOff(v kv.Version) kv.Result {
	m.skip(v)
	return kv.Result{}
}

// WasPutOff reports whether r answers a request that had a prepared transaction in its way. Nothing
// has happened, and the request may be logged again.
func WasPutOff(r kv.Result) bool { return r.Status == 0 }

// alreadyDone answers a request that has been carried out before.
func (m *Map) alreadyDone(v kv.Version) kv.Result {
	return m.ApplyTxn(v, mvcc.Txn{})
}

// refuse answers a request that contradicts the note n.
func (m *Map) refuse(v kv.Version, n note) kv.Result {
	m.skip(v)
	return kv.Result{Status: kv.Conflict, Version: n.version}
}

// skip uses up version v and changes nothing.
func (m *Map) skip(v kv.Version) {
	keys := m.Map.Map // the tree under the mvcc.Map
	keys.Write(v)
}

// conditionsOf returns the share of p without its writes.
func conditionsOf(p Part) mvcc.Txn {
	return mvcc.Txn{If: p.Txn.If, At: p.Txn.At, Ranges: p.Txn.Ranges}
}

// writesOf returns the share of p without its conditions.
func writesOf(p Part) mvcc.Txn { return mvcc.Txn{Put: p.Txn.Put, Delete: p.Txn.Delete} }
