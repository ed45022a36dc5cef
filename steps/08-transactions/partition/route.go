//go:build !js

package partition

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/wire"
)

// CodeOther is the code for a request whose keys belong to another group.
const CodeOther server.Code = "other-group"

// checkOwnership returns nil if this group holds every key in need. If it holds none of them, the
// client is redirected to the right group. A read from a moment is not redirected: the moment's
// number means something else there.
func (s *Store) checkOwnership(ctx context.Context, need mvcc.Txn) error {
	keys := slices.Collect(maps.Keys(need.If))
	keys = slices.AppendSeq(keys, maps.Keys(need.Put))
	keys = append(keys, need.Delete...)
	for _, r := range need.Ranges {
		elsewhere := s.self >= 0 && !s.all.groups.overlaps(s.self, kv.Range{Prefix: r.Prefix, After: r.After})
		if elsewhere {
			keys = append(keys, max(r.Prefix, r.After)) // a range elsewhere counts as its start
		}
	}

	var foreign []string
	for _, key := range keys {
		if s.all.groups.of(key) != s.self {
			foreign = append(foreign, key)
		}
	}
	if len(foreign) == 0 {
		return nil
	}

	holdsSome := len(foreign) < len(keys)
	if holdsSome || wire.Pinned(ctx) {
		return fmt.Errorf("%w transaction: group %q has only some of its keys; each group takes its part at /part", kv.ErrInvalid, s.all.groups[s.self].Name)
	}
	owner := s.all.groups[s.all.groups.of(foreign[0])]
	return s.redirect(ctx, owner)
}
