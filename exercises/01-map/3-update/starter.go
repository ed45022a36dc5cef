//go:build starter

package kv

import "context"

// Update changes the value of a key. It calls change with the old value, or with nil for an
// absent key.
//
// EXERCISE 1.3: the starter does not check whether anybody else was faster.
func Update(ctx context.Context, s Store, key string, change func(old []byte) ([]byte, error)) (Result, error) {
	it, err := s.Get(ctx, key)
	if err != nil {
		return Result{}, err
	}
	value, _ := change(it.Value)
	return s.Do(ctx, Put(key, value))
}
