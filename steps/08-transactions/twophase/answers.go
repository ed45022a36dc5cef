package twophase

import (
	"maps"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// vote votes yes if the conditions of t hold: it applies t and the command yes. Otherwise it votes no.
//
// A no must be final. Suppose req needs x to be absent, x exists, and the client is told that nothing
// has happened. Then x is deleted, and a delayed duplicate of req arrives, whose condition holds. If req is
// numbered, the session table stops that duplicate. Otherwise a transaction record has to.
func (m *Map) vote(v kv.Version, req Request, t mvcc.Txn, yes kv.Command) kv.Result {
	if !req.Numbered && m.Conflict(t) != nil {
		m.save(v, recordOutcome(req, aborted))
		return kv.Result{Status: kv.Conflict}
	}
	return m.applyAndSave(v, t, yes)
}

// repeat answers a request with a share whose ID the group knows already. It says yes only to a
// duplicate of a request to which it said yes, and only if the transaction has not been aborted since.
func (m *Map) repeat(v kv.Version, req Request, rec txnRecord) kv.Result {
	if rec.state != aborted && rec.isAbout(req) {
		return m.alreadyDone(v)
	}
	return m.refuse(v, rec)
}

// save applies record, a command that writes or deletes a transaction record, and says yes.
func (m *Map) save(v kv.Version, record kv.Command) kv.Result {
	m.Write(v, record)
	return kv.Result{Status: kv.Done, Version: v}
}

// applyAndSave is like save, but makes record one of the writes of t. So both are applied, or neither.
func (m *Map) applyAndSave(v kv.Version, t mvcc.Txn, record kv.Command) kv.Result {
	if record.Op == kv.OpDelete {
		t.Delete = append(slices.Clip(t.Delete), record.Key)
		return m.ApplyTxn(v, t)
	}

	puts := map[string]mvcc.Value{record.Key: record.Value}
	maps.Copy(puts, t.Put)
	t.Put = puts
	return m.ApplyTxn(v, t)
}

// deferEntry answers a request that has to wait for a lock: see machine.Changer. The state machine
// cannot wait itself, because the entry that releases the lock comes later in its log.
func (m *Map) deferEntry(v kv.Version) kv.Result {
	m.Skip(v)
	return kv.Result{}
}

// WasDeferred reports whether r is the result of an entry whose keys were not available. Nothing
// has happened, and the request may be logged again.
func WasDeferred(r kv.Result) bool { return r.Status == 0 }

// alreadyDone answers a request that has been applied before.
func (m *Map) alreadyDone(v kv.Version) kv.Result {
	return m.ApplyTxn(v, mvcc.Txn{})
}

// refuse answers a request that contradicts the transaction record rec.
func (m *Map) refuse(v kv.Version, rec txnRecord) kv.Result {
	m.Skip(v)
	return kv.Result{Status: kv.Conflict, Version: rec.version}
}

// Skip uses up version v and changes nothing. Unlike an empty write, it does not age the read snapshots.
func (m *Map) Skip(v kv.Version) {
	keys := m.Map.Map // the tree under the mvcc.Map
	keys.Write(v)
}

// conditionsOf returns the share of req without its writes.
func conditionsOf(req Request) mvcc.Txn {
	return mvcc.Txn{If: req.Txn.If, At: req.Txn.At, Ranges: req.Txn.Ranges}
}

// writesOf returns the share of req without its conditions.
func writesOf(req Request) mvcc.Txn { return mvcc.Txn{Put: req.Txn.Put, Delete: req.Txn.Delete} }
