//go:build starter

package partition

import (
	"context"

	"zeyrho/steps/08-transactions/twophase"
)

// Settle ends the promise that a group has made to a transaction.
//
// EXERCISE 8.3: this version releases the keys without asking anybody.
func Settle(ctx context.Context, home, promised Poster, id string) error {
	_, err := promised.Post(ctx, "/part", twophase.Part{ID: id, Do: twophase.Forget})
	return err
}
