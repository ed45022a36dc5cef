//go:build solution

package locked

import (
	"context"
	"slices"
	"strings"

	"zeyrho/steps/01-map/kv"
)

func (s *Striped) Scan(_ context.Context, r kv.Range) (all kv.Page, err error) {
	if err = r.Check(); err != nil {
		return all, err
	}
	s.rlockAll()
	for i := range s.stripes {
		p := s.stripes[i].m.Scan(r)
		all.Items, all.More = append(all.Items, p.Items...), all.More || p.More
	}
	s.runlockAll() // safe: the items are copies, shared with nobody
	slices.SortFunc(all.Items, func(a, b kv.Item) int { return strings.Compare(a.Key, b.Key) })
	return cut(all, r), nil
}

func (s *Striped) rlockAll() {
	for i := range s.stripes {
		s.stripes[i].lock.RLock()
	}
}

func (s *Striped) runlockAll() {
	for i := len(s.stripes) - 1; i >= 0; i-- {
		s.stripes[i].lock.RUnlock()
	}
}
