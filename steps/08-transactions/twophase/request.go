package twophase

import "zeyrho/steps/08-transactions/mvcc"

// Request is what the coordinator of a transaction asks of one group, with POST /part.
//
// A group's share is the transaction's conditions and writes for that group's keys. One group, the
// primary, does not prepare. When all the others have, it is asked to commit its share, and that
// entry in its log decides the whole transaction.
type Request struct {
	ID      string    `json:"id"` // names the transaction in all groups; never reused
	Do      Action    `json:"do"`
	Primary string    `json:"primary,omitempty"` // the group whose log decides; only in a prepare
	Txn     *mvcc.Txn `json:"txn,omitempty"`     // the group's share; only in a prepare, a hold or the primary's commit

	// Numbered is set if the request came with an Idempotency-Key. Then the session table stops its
	// duplicates forever, and no record has to.
	Numbered bool `json:"-"`
}

// Action is the step of the protocol that a request asks for.
type Action string

// The requests of two-phase commit.
const (
	Prepare Action = "prepare" // lock the keys of the share, but write nothing yet
	Commit  Action = "commit"  // write the given share, which is the commit point; if none is given, write the prepared share
	Abort   Action = "abort"   // the transaction has not happened and never will
	Forget  Action = "forget"  // nobody will ask about the transaction again
)

// The requests of a transaction that writes nothing: see hold.go.
const (
	Hold    Action = "hold"    // lock the keys of the share, until a release or an abort
	Release Action = "release" // unlock them, and say whether they have been locked all along
)

// Share returns the keys that req needs, which may be none.
func (req Request) Share() mvcc.Txn {
	if req.Txn == nil {
		return mvcc.Txn{}
	}
	return *req.Txn
}
