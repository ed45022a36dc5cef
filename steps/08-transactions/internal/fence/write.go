package fence

import (
	"context"
	"fmt"

	"zeyrho/steps/01-map/kv"
)

// write passes c on to the store, unless its sender is known to have lost the lock.
func (g *Guard) write(ctx context.Context, token kv.Version, c kv.Command) (kv.Result, error) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if token < g.highest {
		return kv.Result{}, fmt.Errorf("%w: %d is lower than %d", ErrStale, token, g.highest)
	}
	g.highest = token
	return g.store.Do(ctx, c)
}
