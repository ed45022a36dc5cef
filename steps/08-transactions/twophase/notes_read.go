package twophase

import (
	"bytes"
	"crypto/sha256"
	"fmt"

	"zeyrho/steps/01-map/kv"
)

// A note's value is the record of a prepare or a hold, or an outcome and a checksum:
//
//	2pc prepare 2:T9 1:a txn put 3:zoe 3:110
//	committed 5f0c…
//	aborted 5f0c…

// parseNote returns the note that is stored in it, without the part.
func parseNote(it kv.Item) note {
	word, sum, _ := bytes.Cut(it.Value, space)
	switch {
	case string(word) == string(committed):
		return note{state: committed, version: it.Version, sum: sum}
	case string(word) == string(aborted):
		return note{state: aborted, version: it.Version, sum: sum}
	case bytes.HasPrefix(it.Value, recordPrefix):
		return note{state: prepared, version: it.Version}
	default:
		return parseOlderNote(it)
	}
}

// decodePrepared returns the prepare that a note holds.
func decodePrepared(value []byte) Part {
	p, err := Decode(value)
	if err != nil {
		return decodeOlderPrepared(value)
	}
	return p
}

// isAbout reports whether n was written for a request with the same contents as p.
//
// The ID alone does not say so. If two clients both call their transaction T7, the second must not
// be told "done" for the writes of the first.
func (n note) isAbout(p Part) bool {
	switch {
	case n.state == prepared:
		return checksum(n.part) == checksum(p)
	case len(n.sum) > 0:
		return string(n.sum) == checksum(p)
	default:
		return fitsOlderOutcome(p)
	}
}

// checksum sums up the primary and the share of p.
func checksum(p Part) string {
	sum := sha256.Sum256(Part{Primary: p.Primary, Txn: p.Txn}.Record())
	return fmt.Sprintf("%x", sum[:16])
}
