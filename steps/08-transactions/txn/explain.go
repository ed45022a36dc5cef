package txn

import (
	"errors"
	"fmt"
	"slices"

	"zeyrho/steps/08-transactions/mvcc"
)

// explainConflict adds an explanation to a conflict that may surprise the user. A conflict is surprising if the
// isolation level is Snapshot and no key that the transaction writes has changed: textbook snapshot isolation would
// have committed. Any other error is returned unchanged.
func (tx *Tx) explainConflict(err error) error {
	conflict, ok := errors.AsType[*mvcc.Conflict](err)
	if !ok || tx.level != Snapshot || tx.writesKeyOf(conflict) {
		return err
	}

	switch {
	case tx.readFromShardedStore():
		return fmt.Errorf("%w (a sharded store checks every read, even under snapshot isolation)", err)
	case tx.writesAbsentKey():
		return fmt.Errorf("%w (this transaction creates %.60q, so every read is checked, even under snapshot isolation)", err, slices.Min(tx.createdKeys()))
	}
	return err
}

// writesKeyOf reports whether the transaction writes any of the keys that a conflict names.
func (tx *Tx) writesKeyOf(conflict *mvcc.Conflict) bool {
	for key := range conflict.Keys {
		if _, written := tx.writeSet[key]; written {
			return true
		}
	}
	return false
}
