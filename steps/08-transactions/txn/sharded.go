package txn

// This file matters only for a sharded store, which is an optional part of the course: see ../shards/README.md.

import (
	"context"
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// readFromShardedStore reports whether the transaction has read from a sharded store. In an unsharded store, the
// first read gives the transaction a read timestamp. In a sharded store it gets none, because each group is read
// at a different time. So the test is whether the transaction has read something and still has no read timestamp.
func (tx *Tx) readFromShardedStore() bool {
	hasRead := len(tx.readSet) > 0 || len(tx.ranges) > 0
	return hasRead && tx.snapshot.Version() == 0
}

// validateReadsAcrossGroups is called when the function that was passed to Run has failed with appErr. It checks
// whether inconsistent reads could have caused that failure. If the reads were consistent, it returns appErr.
//
// Reads from one snapshot are always consistent, but a sharded store has one snapshot per group. Suppose the
// function reads zoe in one group. Then alice pays zoe, and the function reads alice in another group. The
// function has seen half a transfer, and might fail with "money is missing". To detect that, this method commits
// the reads without any writes. If that commit gets a conflict, Run retries.
func (tx *Tx) validateReadsAcrossGroups(ctx context.Context, appErr error) error {
	// An error from the store or the context does not depend on the values read, so there is nothing to validate.
	causedByStoreOrContext := isConflict(appErr) || errors.Is(appErr, tx.readErr) || errors.Is(appErr, ctx.Err())
	if causedByStoreOrContext || !tx.readFromShardedStore() {
		return appErr
	}

	_, err := tx.snapshot.Commit(ctx, mvcc.Txn{If: tx.readSet, Ranges: tx.ranges})
	if err == nil {
		return appErr
	}
	if errors.Is(err, kv.ErrUnknown) {
		err = errors.New("no response") // validation writes nothing, so do not report that a write may have happened
	}
	return fmt.Errorf("nothing was written; the transaction ended with %q, but its reads could not be validated: %w", appErr.Error(), err)
}
