package twophase

import (
	"maps"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// vote decides whether this group accepts req. If the conditions of t hold, the vote is yes: vote applies t and writes
// the transaction record, atomically. The last argument is the command that writes that record. If a condition fails,
// the vote is no, and the result is a conflict.
//
// A vote of no must be final. Suppose req requires key x to be absent, but x exists, so the client is told that nothing
// has happened. Then x is deleted, and a delayed duplicate of req arrives. The condition now holds, but the duplicate
// must not take effect. If req has an Idempotency-Key (see Request.Numbered), the session table stops the duplicate.
// Otherwise vote stops it by recording the transaction as aborted.
func (m *Map) vote(v kv.Version, req Request, t mvcc.Txn, yes kv.Command) kv.Result {
	if !req.Numbered && m.Conflict(t) != nil {
		m.save(v, recordOutcome(req, aborted))
		return kv.Result{Status: kv.Conflict}
	}
	return m.applyAndSave(v, t, yes)
}

// repeat answers req when this group already has a transaction record, rec, with the same transaction ID. The request
// is a prepare, a hold (read lock), or a commit at the transaction's primary group. The answer is yes only if req
// duplicates an accepted request, and the transaction has not been aborted since.
func (m *Map) repeat(v kv.Version, req Request, rec txnRecord) kv.Result {
	if rec.state != aborted && rec.isAbout(req) {
		return m.alreadyDone(v)
	}
	return m.refuse(v, rec)
}

// save writes or deletes a transaction record, by applying the given command at version v. It returns success.
func (m *Map) save(v kv.Version, record kv.Command) kv.Result {
	m.Write(v, record)
	return kv.Result{Status: kv.Done, Version: v}
}

// applyAndSave applies t and updates a transaction record, atomically. The last argument is the command that writes
// or deletes the record. That command is added to the writes of t, so if a condition of t fails, nothing is written.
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

// deferEntry answers a request that has to wait for a lock. It changes nothing, and its empty result tells the
// server to log the request again later: see machine.Changer. The state machine cannot wait itself, because
// the entry that releases the lock comes later in the same log.
func (m *Map) deferEntry(v kv.Version) kv.Result {
	m.Skip(v)
	return kv.Result{}
}

// WasDeferred reports whether r is the result of an entry that had no effect because its keys were not
// available, for example because they were locked. The server may log the request again.
func WasDeferred(r kv.Result) bool { return r.Status == 0 }

// alreadyDone returns success, and changes nothing. It answers a duplicate of a request that has been applied
// before.
func (m *Map) alreadyDone(v kv.Version) kv.Result {
	return m.ApplyTxn(v, mvcc.Txn{})
}

// refuse returns a conflict for a request that contradicts the transaction record rec. The result carries the
// record's version.
func (m *Map) refuse(v kv.Version, rec txnRecord) kv.Result {
	m.Skip(v)
	return kv.Result{Status: kv.Conflict, Version: rec.version}
}

// Skip advances the map to version v without changing any key. Old read snapshots are evicted after a certain amount
// of writing. An empty write would count towards that amount, but Skip does not.
func (m *Map) Skip(v kv.Version) {
	keys := m.Map.Map // the tree under the mvcc.Map
	keys.Write(v)
}

// conditionsOf returns the conditions of req.Txn, without its writes.
func conditionsOf(req Request) mvcc.Txn {
	return mvcc.Txn{If: req.Txn.If, At: req.Txn.At, Ranges: req.Txn.Ranges}
}

// writesOf returns the writes of req.Txn, without its conditions.
func writesOf(req Request) mvcc.Txn { return mvcc.Txn{Put: req.Txn.Put, Delete: req.Txn.Delete} }
