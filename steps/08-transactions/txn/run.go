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

// Run runs f in a transaction and commits it. If another client was faster, or the read snapshot is
// gone, it starts again, so f must change nothing except through tx. If f returns any other error,
// nothing has happened, and Run returns that error, once it is sure that f saw one state of the
// store. An error that wraps kv.ErrUnknown means that the transaction may have happened. Run does
// not retry then, so that it cannot happen twice.
func Run(ctx context.Context, s Store, l Level, f func(tx kv.Store) error) (kv.Version, error) {
	pause := time.Millisecond
	for {
		v, err := runOnce(ctx, s, l, f)
		safeToRetry := isConflict(err) || errors.Is(err, ErrGone)
		if !safeToRetry {
			return v, err
		}

		select {
		case <-time.After(rand.N(pause)): // a random pause keeps the same clients from meeting again
		case <-ctx.Done():
			return 0, fmt.Errorf("others were always faster: %w; last try: %w", ctx.Err(), err)
		}
		pause = min(2*pause, 100*time.Millisecond)
	}
}

// runOnce runs f in a new transaction and commits it, unless f fails.
func runOnce(ctx context.Context, s Store, l Level, f func(tx kv.Store) error) (kv.Version, error) {
	x := Begin(s, l)
	if err := f(x); err != nil {
		return 0, x.confirm(ctx, err)
	}
	return x.Commit(ctx)
}

// confirm returns refusal, the error of a transaction's function, if everything that the function
// read was true at once. With one group it always was.
//
// With two, the function may read alice in one group after she has paid zoe, having read zoe in the
// other before the money arrived. Its "too little money" then comes from half a transfer. So confirm
// commits the reads alone, and a conflict makes Run start again.
func (x *Tx) confirm(ctx context.Context, refusal error) error {
	if errors.Is(x.ended, ErrGone) {
		return x.ended
	}
	onlyPassedOn := isConflict(refusal) || errors.Is(refusal, x.failure) || errors.Is(refusal, ctx.Err())
	if onlyPassedOn || x.readsShareATimestamp() {
		return refusal
	}

	_, err := x.readSnapshot.Commit(ctx, mvcc.Txn{If: x.seen, Ranges: x.ranges})
	if err == nil {
		return refusal
	}
	if errors.Is(err, kv.ErrUnknown) {
		err = errors.New("no answer came") // a check writes nothing, so no outcome is in doubt
	}
	return fmt.Errorf("nothing has happened; the transaction ended with %q, but its reads could not be confirmed: %w", refusal.Error(), err)
}
