package twophase

import "zeyrho/steps/08-transactions/mvcc"

// Request is what the coordinator of a transaction asks of one group, with POST /part.
//
// Each group gets only its part of the transaction: the conditions and writes for its own keys. One group, the
// primary, skips the prepare. Once all the other groups have prepared, the coordinator asks the primary to commit
// its part. That entry in the primary's log decides the whole transaction.
type Request struct {
	ID      string    `json:"id"` // names the transaction in all groups; never reused
	Do      Action    `json:"do"`
	Primary string    `json:"primary,omitempty"` // the name of the group whose commit decides the whole transaction; set only in a prepare
	Txn     *mvcc.Txn `json:"txn,omitempty"`     // the conditions and writes for this group's keys; set only in a prepare, a hold or the primary's commit

	// Numbered is set if the request came with an Idempotency-Key header. The session table then always
	// recognises a duplicate of the request, so no transaction record has to be kept to detect duplicates.
	Numbered bool `json:"-"`
}

// Action is the type of a Request: the step of the protocol that it asks for.
type Action string

// The requests of two-phase commit.
const (
	Prepare Action = "prepare" // lock the keys of Txn, but write nothing yet
	Commit  Action = "commit"  // at the primary, write Txn (the commit point); elsewhere, write what was prepared
	Abort   Action = "abort"   // release any locks, and make sure that the transaction never commits in this group
	Forget  Action = "forget"  // every participant knows the outcome, so the primary may delete its record
)

// The requests of a read-only transaction: see hold.go.
const (
	Hold    Action = "hold"    // read-lock the keys of Txn, until a release or an abort
	Release Action = "release" // unlock those keys; fails if the hold was aborted in the meantime
)

// Share returns the group's part of the transaction: req.Txn, or an empty transaction if that is nil.
func (req Request) Share() mvcc.Txn {
	if req.Txn == nil {
		return mvcc.Txn{}
	}
	return *req.Txn
}
