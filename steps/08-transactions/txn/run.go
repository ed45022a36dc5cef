package txn

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"zeyrho/steps/01-map/kv"
)

// Run runs f in a transaction and commits it. After a conflict, or if the store has dropped the read snapshot, Run
// retries, so f must have no side effects except through tx. If f returns any other error, nothing is written; Run
// makes sure that f's reads were consistent, and then returns that error. An error that wraps kv.ErrUnknown means
// that the transaction may have committed. Run does not retry then, so that it cannot commit twice.
func Run(ctx context.Context, s Store, l Level, f func(tx kv.Store) error) (kv.Version, error) {
	pause := time.Millisecond
	for {
		v, err := runOnce(ctx, s, l, f)
		safeToRetry := isConflict(err) || errors.Is(err, ErrGone)
		if !safeToRetry {
			return v, err
		}

		select {
		case <-time.After(rand.N(pause)): // backoff with jitter keeps the same clients from conflicting again
		case <-ctx.Done():
			return 0, fmt.Errorf("gave up after repeated conflicts: %w; last try: %w", ctx.Err(), err)
		}
		pause = min(2*pause, 100*time.Millisecond)
	}
}

// runOnce runs f in a new transaction and commits it, unless f fails.
func runOnce(ctx context.Context, s Store, l Level, f func(tx kv.Store) error) (kv.Version, error) {
	tx := Begin(s, l)
	if err := f(tx); err != nil {
		if errors.Is(tx.ended, ErrGone) { // the snapshot was dropped: make Run retry, even if f returned an error of its own
			return 0, tx.ended
		}
		return 0, tx.validateReadsAcrossGroups(ctx, err)
	}
	return tx.Commit(ctx)
}
