package partition

import (
	"context"
	"errors"

	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// Settle ends the promise that a group has made to a transaction. The home says whether the
// transaction has happened, and its answer is final.
func Settle(ctx context.Context, home, promised Poster, id string) error {
	_, err := home.Post(ctx, "/part", twophase.Part{ID: id, Do: twophase.Cancel})
	_, happened := errors.AsType[*mvcc.Conflict](err) // too late to cancel
	if err != nil && !happened {
		return err // the outcome is unknown, so the promise stays
	}

	do := twophase.Forget
	if happened {
		do = twophase.Keep
	}
	_, err = promised.Post(ctx, "/part", twophase.Part{ID: id, Do: do})
	return err
}
