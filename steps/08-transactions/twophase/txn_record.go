package twophase

import (
	"fmt"

	"zeyrho/steps/01-map/kv"
)

// A group that has said yes to a transaction must remember that, through a crash or a change of
// leader. So it writes a transaction record: a key in its own map, which no client can see. Like any
// other key, it is on every node and in every snapshot.
//
// Here the transaction T7 pays zoe, in group b, from an account in group a, the primary. Its requests have an
// Idempotency-Key, so b needs no record to recognise a late duplicate of the prepare:
//
//	request        a's record   b's record
//	prepare to b   none         prepared: "put zoe 110, if a commits"; zoe is locked
//	commit to a    committed    prepared
//	commit to b    committed    none; zoe is written and unlocked
//	forget to a    none         none
//
// If the coordinator dies halfway, b's record says whom to ask, and a's record has the answer.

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
	sum     []byte     // a checksum of the request's contents, once the transaction has ended: see isAbout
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

// recordPrepared returns the command that records req, a prepare or a hold, and so locks its keys.
func recordPrepared(req Request) kv.Command { return kv.Put(recordKey(req.ID), req.Record()) }

// recordOutcome returns the command that records the outcome of req's transaction: committed or aborted.
func recordOutcome(req Request, outcome state) kv.Command {
	return kv.Put(recordKey(req.ID), fmt.Appendf(nil, "%s %s", outcome, checksum(req)))
}

// recordEnd returns the command that ends req, a prepare or a hold, and so unlocks its keys.
//
// Suppose a delayed duplicate of T7's prepare reaches b after T7 has committed. If b knew nothing of T7, it
// could prepare again, and write zoe a second time. A duplicate with an Idempotency-Key never gets that far,
// because the session table answers it, so the record can be deleted. Otherwise the outcome must stay, to stop
// the duplicate.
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
