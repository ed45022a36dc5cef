//go:build solution

package locked

import (
	"context"

	"zeyrho/steps/01-map/kv"
)

func (s *Striped) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}
	for _, st := range s.stripes {
		st.lock.RLock()
		defer st.lock.RUnlock() // runs when Scan returns, not at the end of the loop
	}
	var pages []kv.Page
	for _, st := range s.stripes {
		pages = append(pages, st.m.Scan(r))
	}
	return merge(pages, r), nil
}
