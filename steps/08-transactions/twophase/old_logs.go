package twophase

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Older logs hold requests as JSON. A replay must always produce the same state, so those entries keep the
// rules under which they were written.

// jsonPrefix precedes a request that is in the log as JSON.
var jsonPrefix = []byte("part ")

// OldRecord returns the log entry that older releases wrote for a request whose JSON is given. As those releases did,
// it strips any byte order mark.
func OldRecord(text []byte) []byte {
	return slices.Concat(jsonPrefix, bytes.TrimPrefix(text, []byte("\ufeff")))
}

// These actions appear only in logs that older releases wrote.
const (
	oldPromise Action = "promise" // the old name of Prepare
	oldDecide  Action = "decide"  // the old name of a Commit sent to the primary group, which carries Request.Txn
	oldKeep    Action = "keep"    // the old name of a Commit sent to a prepared participant, which has no Request.Txn
	oldCancel  Action = "cancel"  // the old form of Abort; unlike Abort, it is refused if the transaction is already prepared
)

var translations = map[Action]Action{oldPromise: Prepare, oldDecide: Commit, oldKeep: Commit, oldCancel: Abort}

// translated returns req with an old action name replaced by the current one.
func (req Request) translated() Request {
	req.Do = cmp.Or(translations[req.Do], req.Do)
	return req
}

// decodeJSON decodes a request that an older release logged as JSON. It does not translate old action names.
func decodeJSON(text []byte) (Request, error) {
	var old struct {
		Request
		Home string `json:"home"` // the older name of Primary
	}
	err := mvcc.DecodeJSON(text, &old)
	old.Primary = cmp.Or(old.Primary, old.Home)
	return old.Request, err
}

// decodeOldEntry decodes a log entry that holds a request as JSON, the format of older releases.
func decodeOldEntry(text []byte) (Entry, error) {
	req, err := decodeJSON(text)
	if err != nil {
		return Entry{}, unreadable(err)
	}

	switch req.Do {
	case oldPromise, oldDecide:
		req.Txn = new(req.Share())
		return Entry{request: req, oldJSON: text}, nil
	case oldKeep, oldCancel, Forget:
		req.Txn = nil // older releases ignored Txn in these requests
		return Entry{request: req, oldJSON: text}, nil
	}
	if !req.hasRightFields() { // only a newer release could have written such a request, so report it as unreadable
		return Entry{}, unreadable(fmt.Errorf("unknown action %+.20q", req.Do))
	}
	return Entry{request: req}, nil
}

// applyOlder is like applyRequest, for an entry that follows an older release's rules (e.oldJSON is set).
func (m *Map) applyOlder(v kv.Version, e Entry) kv.Result {
	return m.applyAndIndex(e.request, func(rec txnRecord) kv.Result { return m.applyOlderRules(v, e.request, rec, e.oldJSON) })
}

// applyOlderRules applies req as older releases did. They did not check that a repeated ID came with the same
// contents, and they deleted the transaction record after oldKeep or Forget.
func (m *Map) applyOlderRules(v kv.Version, req Request, rec txnRecord, text []byte) kv.Result {
	key := recordKey(req.ID)
	switch {
	case req.Do == Forget:
		return m.save(v, kv.Delete(key))
	case req.Do == oldKeep && rec.state == prepared:
		return m.applyAndSave(v, writesOf(rec.request), kv.Delete(key))
	case req.Do == oldKeep, req.Do == oldPromise && rec.state == prepared, req.Do == oldDecide && rec.state == committed, req.Do == oldCancel && rec.state == aborted:
		return m.alreadyDone(v)
	case rec.state != unknown:
		return m.refuse(v, rec)
	case req.Do == oldCancel:
		return m.save(v, kv.Put(key, []byte(req.Do)))
	}

	if m.locks.Block(*req.Txn) {
		return m.deferEntry(v)
	}
	if req.Do == oldPromise {
		return m.applyAndSave(v, conditionsOf(req), kv.Put(key, text))
	}
	return m.applyAndSave(v, *req.Txn, kv.Put(key, []byte(req.Do)))
}

// The functions below read transaction records in the old format, which applyOlderRules writes and older
// snapshots contain: a prepare as JSON, or the word "decide" or "cancel" without a checksum.

// parseOlderRecord parses an item's value as a transaction record in the old format. It does not fill in
// txnRecord.request.
func parseOlderRecord(it kv.Item) txnRecord {
	switch Action(it.Value) {
	case oldDecide:
		return txnRecord{state: committed, version: it.Version}
	case oldCancel:
		return txnRecord{state: aborted, version: it.Version}
	default:
		return txnRecord{state: prepared, version: it.Version}
	}
}

// fitsOlderOutcome reports whether req may be a duplicate of the request that left a "committed" record in the old format.
// Such a record has no checksum to compare with req. But only a commit at the primary left one, so req must be a commit.
func fitsOlderOutcome(req Request) bool { return req.Do == Commit }

// decodeOlderPrepared returns the prepare that an older record holds as JSON.
func decodeOlderPrepared(value []byte) Request {
	req, _ := decodeJSON(value) // cannot fail: the same JSON was decoded when its entry was applied
	req.Txn = new(req.Share())
	return req.translated()
}
