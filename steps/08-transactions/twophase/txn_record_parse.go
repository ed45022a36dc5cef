package twophase

import (
	"bytes"
	"crypto/sha256"
	"fmt"

	"zeyrho/steps/01-map/kv"
)

// A transaction record has one of two forms. While the transaction is undecided, the record is its encoded request
// ("prepare" or "hold"). Afterwards, the record is the outcome and a checksum of that request:
//
//	2pc prepare 2:T9 1:a txn put 3:zoe 3:110
//	committed 5f0c…
//	aborted 5f0c…

// parseRecord parses an item's value as a transaction record. It does not fill in txnRecord.request.
func parseRecord(it kv.Item) txnRecord {
	word, sum, _ := bytes.Cut(it.Value, space)
	switch {
	case string(word) == string(committed):
		return txnRecord{state: committed, version: it.Version, sum: sum}
	case string(word) == string(aborted):
		return txnRecord{state: aborted, version: it.Version, sum: sum}
	case bytes.HasPrefix(it.Value, entryPrefix):
		return txnRecord{state: prepared, version: it.Version}
	default:
		return parseOlderRecord(it)
	}
}

// decodePrepared decodes the record of an undecided transaction, and returns the "prepare" or "hold" request in it.
func decodePrepared(value []byte) Request {
	req, err := Decode(value)
	if err != nil {
		return decodeOlderPrepared(value)
	}
	return req
}

// isAbout reports whether rec was written for a request with the same contents as req.
//
// A matching transaction ID does not prove that. If two clients both call their transaction T7, the second must not
// be told "done" for the writes of the first.
func (rec txnRecord) isAbout(req Request) bool {
	switch {
	case rec.state == prepared:
		return checksum(rec.request) == checksum(req)
	case len(rec.sum) > 0:
		return string(rec.sum) == checksum(req)
	default:
		return fitsOlderOutcome(req)
	}
}

// checksum returns a hash of req.Primary and req.Txn.
func checksum(req Request) string {
	sum := sha256.Sum256(Request{Primary: req.Primary, Txn: req.Txn}.Record())
	return fmt.Sprintf("%x", sum[:16])
}
