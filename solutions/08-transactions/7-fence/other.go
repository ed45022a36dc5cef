//go:build solution

package fence

import (
	"context"
	"fmt"
	"strconv"

	"zeyrho/steps/01-map/kv"
)

func (g *Guard) write(ctx context.Context, token kv.Version, c kv.Command) (kv.Result, error) {
	if c.Key == fenceKey {
		return kv.Result{}, fmt.Errorf("%w key: %q belongs to the guard", kv.ErrInvalid, c.Key)
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	if err := raise(ctx, g.store, token); err != nil {
		return kv.Result{}, err
	}
	return g.store.Do(ctx, c)
}

// fenceKey holds the highest token, which therefore lasts as long as the data that it protects.
const fenceKey = "guard/highest"

// raise stores token as the highest, or returns ErrStale if a higher one is stored.
func raise(ctx context.Context, s kv.Store, token kv.Version) error {
	it, err := s.Get(ctx, fenceKey)
	if err != nil {
		return err
	}
	highest, err := strconv.ParseUint("0"+string(it.Value), 10, 64) // an absent key counts as 0
	switch {
	case err != nil:
		return err
	case token < kv.Version(highest):
		return ErrStale
	case token > kv.Version(highest):
		_, err = s.Do(ctx, kv.Put(fenceKey, fmt.Append(nil, token)))
	}
	return err
}
