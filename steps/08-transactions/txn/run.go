package txn

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"zeyrho/steps/01-map/kv"
)

// Run runs f in a transaction and commits it. Run retries after a conflict, or if the store has dropped the read
// snapshot. So f may run several times, and must have no side effects except through tx.
//
// If f fails for any other reason, nothing is written. Run returns f's error, but first checks that f's reads were
// consistent, because inconsistent reads could have caused the error.
//
// An error that wraps kv.ErrUnknown means that the transaction may have committed. Run does not retry in that case,
// because a retry could commit the transaction twice.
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
