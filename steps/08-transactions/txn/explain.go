package txn

import (
	"errors"
	"fmt"
	"slices"

	"zeyrho/steps/08-transactions/mvcc"
)

// explainConflict adds a reason to a conflict that textbook snapshot isolation would not have had: one in which
// no key that the transaction writes has changed. It returns any other error as it is.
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
