//go:build starter

package locked

import (
	"cmp"
	"context"
	"slices"

	"zeyrho/steps/01-map/kv"
)

// Scan implements kv.Store.
//
// EXERCISE 2.2: the starter looks at one stripe after another, while writers carry on.
func (s *Striped) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}
	var all kv.Page
	for _, st := range s.stripes {
		st.lock.RLock()
		p := st.m.Scan(r)
		st.lock.RUnlock()
		all.Items = append(all.Items, p.Items...)
		all.More = all.More || p.More
	}
	slices.SortFunc(all.Items, func(a, b kv.Item) int { return cmp.Compare(a.Key, b.Key) })
	return cut(all, r), nil
}

// rlockAll takes every lock for reading.
func (s *Striped) rlockAll() {}

// runlockAll releases them.
func (s *Striped) runlockAll() {}
