//go:build solution

package partition

import (
	"context"
	"errors"

	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/promise"
)

func Settle(ctx context.Context, home, promised Poster, id string) error {
	part := promise.Part{ID: id, Do: promise.Cancel}
	_, err := home.Post(ctx, "/part", part)
	_, late := errors.AsType[*mvcc.Conflict](err)
	switch {
	case late:
		part.Do = promise.Keep
	case err != nil:
		return err // the outcome is unknown, so the promise stays
	default:
		part.Do = promise.Forget
	}
	_, err = promised.Post(ctx, "/part", part)
	return err
}
