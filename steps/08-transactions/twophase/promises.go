package twophase

import (
	"slices"

	"zeyrho/steps/08-transactions/mvcc"
)

// Most is roughly how many promises a group may have open. Every read and every write checks all of
// them.
const Most = 1000

// Promises lists the promises that a group has made and not yet ended.
type Promises []Part

// index returns the index of the promise to the transaction id, or -1.
func (all Promises) index(id string) int {
	return slices.IndexFunc(all, func(p Part) bool { return p.ID == id })
}

// Has reports whether there is a promise to the transaction with that ID.
func (all Promises) Has(id string) bool { return all.index(id) >= 0 }

// InTheWay returns the promises that t has to wait for, or nil. A promise is in the way if t writes
// a key that the promise has seen or will write, or the other way round.
func (all Promises) InTheWay(t mvcc.Txn) Promises {
	var blocking Promises
	for _, p := range all {
		if t.Disturbs(*p.Txn) || p.Txn.Disturbs(t) {
			blocking = append(blocking, p)
		}
	}
	return blocking
}

// Write returns a transaction that waits for the same promises as a plain write of key.
func Write(key string) mvcc.Txn { return mvcc.Txn{Delete: []string{key}} }
