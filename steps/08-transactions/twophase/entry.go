package twophase

import (
	"bytes"
	"fmt"
	"slices"

	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/mvcc"
)

// Entry is a decoded log entry: an ordinary transaction, or a Request.
type Entry struct {
	txn *mvcc.Txn // nil if the entry is a request

	request Request
	unasked bool   // whether the server logged the request without first asking the transaction's primary group for the outcome: see MarkUnasked
	oldJSON []byte // the request as it was logged, in JSON; set only if it must be replayed by an older release's rules
}

// DecodeEntry decodes a log entry. Its error wraps machine.ErrRecord.
func DecodeEntry(entry []byte) (Entry, error) {
	if !isRequest(entry) {
		t, err := mvcc.DecodeEntry(entry)
		return Entry{txn: &t}, err
	}
	if text, isJSON := bytes.CutPrefix(entry, jsonPrefix); isJSON {
		return decodeOldEntry(text)
	}

	encoded, unasked := bytes.CutPrefix(entry, unaskedPrefix)
	req, err := Decode(encoded)
	if err != nil {
		return Entry{}, unreadable(err)
	}
	return Entry{request: req, unasked: unasked}, nil
}

// isRequest reports whether a log entry holds a Request.
func isRequest(entry []byte) bool {
	return bytes.HasPrefix(entry, entryPrefix) || bytes.HasPrefix(entry, unaskedPrefix) || bytes.HasPrefix(entry, jsonPrefix)
}

func unreadable(err error) error {
	return fmt.Errorf("a transaction: %w: %w", machine.ErrRecord, err)
}

var unaskedPrefix = []byte("unasked ")

// MarkUnasked returns the log entry for an encoded request, marked to show that the server has not asked the
// transaction's primary for the outcome.
//
// Before a server logs a commit, abort or forget that was sent by hand (without an Idempotency-Key), it checks
// whether the transaction is prepared, and if so asks the primary. But a prepare may reach the log between
// that check and the entry. So if the server found no prepare, and therefore did not ask, it marks the entry:
//
//	unasked 2pc abort 2:T7 0:
//
// If the transaction is prepared when that entry is applied, the entry is deferred, and the server checks again.
func MarkUnasked(encoded []byte) []byte { return slices.Concat(unaskedPrefix, encoded) }
