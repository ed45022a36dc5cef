package txn

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Run runs f in a transaction and commits it. After a conflict, or if the read snapshot is gone, it
// retries, so f must have no side effects except through tx. If f returns any other error, nothing is
// written, and Run returns that error, once it is sure that f's reads were consistent. An error that
// wraps kv.ErrUnknown means that the transaction may have committed. Run does not retry then, so that
// it cannot commit twice.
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
			return 0, fmt.Errorf("others were always faster: %w; last try: %w", ctx.Err(), err)
		}
		pause = min(2*pause, 100*time.Millisecond)
	}
}

// runOnce runs f in a new transaction and commits it, unless f fails.
func runOnce(ctx context.Context, s Store, l Level, f func(tx kv.Store) error) (kv.Version, error) {
	tx := Begin(s, l)
	if err := f(tx); err != nil {
		return 0, tx.confirm(ctx, err)
	}
	return tx.Commit(ctx)
}

// confirm returns refusal, the error of a transaction's function, if the function's reads were
// consistent. Reads from one snapshot always are.
//
// In a sharded store, the function may read alice in one group after she has paid zoe, having read zoe in the
// other before the money arrived. Its "too little money" then comes from half a transfer. So confirm
// commits the reads alone, and a conflict makes Run retry.
func (tx *Tx) confirm(ctx context.Context, refusal error) error {
	if errors.Is(tx.ended, ErrGone) {
		return tx.ended
	}
	onlyPassedOn := isConflict(refusal) || errors.Is(refusal, tx.readErr) || errors.Is(refusal, ctx.Err())
	if onlyPassedOn || tx.readsShareATimestamp() {
		return refusal
	}

	_, err := tx.snapshot.Commit(ctx, mvcc.Txn{If: tx.readSet, Ranges: tx.ranges})
	if err == nil {
		return refusal
	}
	if errors.Is(err, kv.ErrUnknown) {
		err = errors.New("no answer came") // a check writes nothing, so no outcome is in doubt
	}
	return fmt.Errorf("nothing has happened; the transaction ended with %q, but its reads could not be confirmed: %w", refusal.Error(), err)
}
