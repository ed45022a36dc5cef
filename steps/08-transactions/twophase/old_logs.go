package twophase

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Logs written by older releases hold requests as JSON. Replaying a log must always produce the same state, so each
// of those entries is still applied by the rules of the release that wrote it.

// jsonPrefix is the start of every log entry that holds a request as JSON.
var jsonPrefix = []byte("part ")

// OldRecord takes a request as JSON, and returns the log entry that older releases wrote for that request. Like those
// releases, it strips any byte order mark.
func OldRecord(text []byte) []byte {
	return slices.Concat(jsonPrefix, bytes.TrimPrefix(text, []byte("\ufeff")))
}

// These actions appear only in logs that older releases wrote.
const (
	oldPromise Action = "promise" // the old name of Prepare
	oldDecide  Action = "decide"  // the old name for the Commit that goes to the primary group; this request includes the writes (Request.Txn)
	oldKeep    Action = "keep"    // the old name for the Commit that goes to a prepared participant; this request has no Request.Txn
	oldCancel  Action = "cancel"  // the old form of Abort; a group refuses "cancel" if it has already prepared the transaction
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
	if !req.hasRightFields() { // no older release logged such a request, so a newer one must have; report the entry as unreadable
		return Entry{}, unreadable(fmt.Errorf("unknown action %+.20q", req.Do))
	}
	return Entry{request: req}, nil
}

// applyOlder is like applyRequest, for an entry that follows an older release's rules (e.oldJSON is set).
func (m *Map) applyOlder(v kv.Version, e Entry) kv.Result {
	return m.applyAndIndex(e.request, func(rec txnRecord) kv.Result { return m.applyOlderRules(v, e.request, rec, e.oldJSON) })
}

// applyOlderRules applies req as older releases did. Those releases did not compare the contents of two requests
// with the same ID. They also deleted the transaction record after oldKeep or Forget.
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

// The functions below read transaction records in the old format. Older snapshots contain such records, and
// applyOlderRules still writes them. An old record is either a prepare request as JSON, or just the word
// "decide" (committed) or "cancel" (aborted), without a checksum.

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

// fitsOlderOutcome reports whether req could be a duplicate, given that its transaction has a "committed" record in the
// old format. Such a record has no checksum to compare with req. But only a commit request ever wrote such a
// record, so any commit counts as a duplicate, and no other request does.
func fitsOlderOutcome(req Request) bool { return req.Do == Commit }

// decodeOlderPrepared decodes the prepare request in an old-format transaction record, whose value is JSON.
func decodeOlderPrepared(value []byte) Request {
	req, _ := decodeJSON(value) // cannot fail: the same JSON was decoded when its entry was applied
	req.Txn = new(req.Share())
	return req.translated()
}
