package locked

import (
	"context"

	"zeyrho/steps/01-map/kv"
)

// Scan implements kv.Store. It holds every stripe's lock at once, so a page shows the whole store at one
// instant, and all writers wait for it. Step 08 avoids that wait by keeping old versions.
//
// Every scan takes the locks in the same order. Two scans in opposite orders could deadlock, even
// though both only read: a waiting writer blocks new readers, so each scan would wait for a writer
// that waits for the other scan.
func (s *Striped) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}
	pages := make([]kv.Page, len(s.stripes))

	for _, st := range s.stripes {
		st.lock.RLock()
	}
	for i, st := range s.stripes {
		pages[i] = st.m.Scan(r)
	}
	for _, st := range s.stripes {
		st.lock.RUnlock()
	}
	return merge(pages, r), nil
}
