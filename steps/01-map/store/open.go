// Package store wires up step 01: a map, and a counter that hands out versions.
// Every step has such a package; comparing two of them shows what a step adds.
package store

import (
	"context"

	"zeyrho/steps/01-map/kv"
)

// Store applies commands to a map in the order of the calls, and keeps no log of them. It is not
// safe for concurrent use, and it loses its data when its process ends.
type Store struct{ m *kv.Map }

// Open returns an empty store.
func Open() *Store { return &Store{kv.NewMap()} }

// Get implements kv.Store.
func (s *Store) Get(_ context.Context, key string) (kv.Item, error) {
	if err := kv.CheckKey(key); err != nil {
		return kv.Item{}, err
	}
	return s.m.Get(key), nil
}

// Do implements kv.Store: it gives the command the next version, and applies it to the map.
func (s *Store) Do(_ context.Context, c kv.Command) (kv.Result, error) {
	if err := c.Check(); err != nil {
		return kv.Result{}, err
	}
	return s.m.Apply(kv.Entry{Version: s.m.Applied() + 1, Command: c}), nil
}

// Scan implements kv.Store.
func (s *Store) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}
	return s.m.Scan(r), nil
}
