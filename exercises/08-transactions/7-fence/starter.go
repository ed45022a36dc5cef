//go:build starter

package fence

import (
	"context"

	"zeyrho/steps/01-map/kv"
)

// write passes c on to the store, unless its sender is known to have lost the lock.
//
// EXERCISE 8.7: this version believes that whoever has a token still has the lock.
func (g *Guard) write(ctx context.Context, token kv.Version, c kv.Command) (kv.Result, error) {
	return g.store.Do(ctx, c)
}
