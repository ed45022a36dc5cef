package twophase

import "zeyrho/steps/08-transactions/mvcc"

// This file is not part of the lesson. It reads the notes that applyOlder writes, and that older
// snapshots hold: a prepare as JSON, or the word "decide" or "cancel" without a checksum.

func isOlderCommit(word []byte) bool { return Do(word) == Decide }
func isOlderAbort(word []byte) bool  { return Do(word) == Cancel }

// fitsOlderOutcome reports whether p may be the request that left an outcome without a checksum.
// Only a primary wrote such notes.
func fitsOlderOutcome(p Part) bool { return p.Do == Commit }

// decodeOlderPrepared returns the prepare that an older note holds as JSON.
func decodeOlderPrepared(value []byte) Part {
	var p Part
	_ = mvcc.Decode(value, &p) // it was decoded once already, when it was applied
	p.Txn = new(p.Share())
	return p.translated()
}
