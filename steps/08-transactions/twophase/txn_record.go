package twophase

import (
	"fmt"

	"zeyrho/steps/01-map/kv"
)

// A group that has voted yes on a transaction must remember its vote, even after a crash or a change of
// leader. So it writes a transaction record: a key in its own map, hidden from clients. Like any
// other key, the record is on every node of the group and in every snapshot.
//
// In this example, transaction T7 moves money from an account in group "a" (the primary) to zoe, in group "b".
// T7's requests have an Idempotency-Key, so the session table of "b" recognises a late duplicate of the
// prepare. That is why "b" can delete its record when it commits:
//
//	request        a's record   b's record
//	prepare to b   none         prepared: "put zoe 110, if a commits"; zoe is locked
//	commit to a    committed    prepared
//	commit to b    committed    none; zoe is written and unlocked
//	forget to a    none         none
//
// If the coordinator dies halfway, b's record names the primary, and the primary's record has the outcome.

// recordKey returns the key under which the record of the transaction with that ID is stored.
func recordKey(id string) string { return hidden + id }

// state is the status of a transaction in one group.
type state string

const (
	unknown   state = "" // there is no record
	prepared  state = "prepared"
	committed state = "committed"
	aborted   state = "aborted"
)

// txnRecord is a transaction record: the state that one group stores for one transaction.
type txnRecord struct {
	state   state
	version kv.Version // the version at which the record was written
	request Request    // the prepare or hold request, while the state is prepared
	sum     []byte     // once the transaction has ended, a checksum of its request, to tell a duplicate from a reused ID: see isAbout
}

// recordOf returns the record of the transaction with that ID.
func (m *Map) recordOf(id string) txnRecord {
	for it := range m.From(recordKey(id)) { // From, unlike Get, does not copy the value
		if it.Key != recordKey(id) {
			break
		}
		rec := parseRecord(it)
		rec.request, _ = m.Find(id)
		return rec
	}
	return txnRecord{}
}

// recordPrepared returns the command that stores req, a prepare or a hold (read lock), as a transaction record.
// The keys of req stay locked for as long as the record holds req.
func recordPrepared(req Request) kv.Command { return kv.Put(recordKey(req.ID), req.Record()) }

// recordOutcome returns the command that records the outcome of req's transaction: committed or aborted.
func recordOutcome(req Request, outcome state) kv.Command {
	return kv.Put(recordKey(req.ID), fmt.Appendf(nil, "%s %s", outcome, checksum(req)))
}

// recordEnd returns the command that deletes or overwrites the record of req, a prepare or a hold (read lock).
// Applying the command unlocks the keys of req.
//
// Suppose a delayed duplicate of a prepare arrives after its transaction has committed. A group that had forgotten
// the transaction could prepare it again, and apply its writes a second time. If the prepare has an
// Idempotency-Key, the session table stops the duplicate, so the record can be deleted. Otherwise the record
// must stay and hold the outcome, because nothing else would stop the duplicate.
func recordEnd(req Request, outcome state) kv.Command {
	if req.Numbered {
		return kv.Delete(recordKey(req.ID))
	}
	return recordOutcome(req, outcome)
}

// MayCommit reports whether this group has recorded the transaction with that ID as prepared or committed.
func (m *Map) MayCommit(id string) bool {
	s := m.recordOf(id).state
	return s == prepared || s == committed
}
