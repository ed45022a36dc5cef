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
	oldJSON []byte // the logged JSON of a request that an older release wrote, if replaying it needs that release's rules; otherwise nil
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
// A person can send a commit, abort or forget by hand (without an Idempotency-Key), and might get it wrong. So
// before the server logs such a request, it checks whether the transaction is prepared here. If it is, the server
// asks the primary group for the outcome. If it is not, the server does not ask. But a prepare could still reach
// the log between that check and this entry, so the server marks the entry:
//
//	unasked 2pc abort 2:T7 0:
//
// If the transaction turns out to be prepared when a marked entry is applied, its request is not executed, and the
// server repeats its check.
func MarkUnasked(encoded []byte) []byte { return slices.Concat(unaskedPrefix, encoded) }
