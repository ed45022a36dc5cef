package txn

// This file matters only for a sharded store, which is an elective: see ../shards/README.md.

import (
	"context"
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// readFromShardedStore reports whether the transaction has read something, and still has no read
// timestamp. A sharded store has none, because each of its groups is read at a different time.
func (tx *Tx) readFromShardedStore() bool {
	hasRead := len(tx.readSet) > 0 || len(tx.ranges) > 0
	return hasRead && tx.snapshot.Version() == 0
}

// validateReadsAcrossGroups returns appErr, the error of the function that was passed to Run, if that
// function's reads were consistent. Reads from one snapshot always are.
//
// In a sharded store, the function may read alice in one group after she has paid zoe, having read zoe in the
// other before the money arrived. Its "too little money" then comes from half a transfer. So this
// commits the reads alone, and a conflict makes Run retry.
func (tx *Tx) validateReadsAcrossGroups(ctx context.Context, appErr error) error {
	// Such an error is no conclusion that the function drew from the values it read.
	causedByStoreOrContext := isConflict(appErr) || errors.Is(appErr, tx.readErr) || errors.Is(appErr, ctx.Err())
	if causedByStoreOrContext || !tx.readFromShardedStore() {
		return appErr
	}

	_, err := tx.snapshot.Commit(ctx, mvcc.Txn{If: tx.readSet, Ranges: tx.ranges})
	if err == nil {
		return appErr
	}
	if errors.Is(err, kv.ErrUnknown) {
		err = errors.New("no response") // a check writes nothing, so no outcome is in doubt
	}
	return fmt.Errorf("nothing was written; the transaction ended with %q, but its reads could not be validated: %w", appErr.Error(), err)
}
