//go:build solution

package partition

import (
	"context"
	"errors"

	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

func Settle(ctx context.Context, home, promised Poster, id string) error {
	part := twophase.Part{ID: id, Do: twophase.Cancel}
	_, err := home.Post(ctx, "/part", part)
	_, late := errors.AsType[*mvcc.Conflict](err)
	switch {
	case late:
		part.Do = twophase.Keep
	case err != nil:
		return err // the outcome is unknown, so the promise stays
	default:
		part.Do = twophase.Forget
	}
	_, err = promised.Post(ctx, "/part", part)
	return err
}
