//go:build solution

package mvcc

import (
	"slices"

	"zeyrho/steps/01-map/kv"
)

func (m *Map) Conflict(t Txn) *Conflict {
	keys := map[string]kv.Version{}
	for key, seen := range t.If {
		keys[key] = m.find(key).Version
		if keys[key] == seen {
			delete(keys, key)
		}
	}

	var ranges []string
	for _, r := range t.Ranges {
		if !m.rangeUnchanged(r, t.At) {
			ranges = append(ranges, r.Prefix)
		}
	}

	if len(keys) == 0 && len(ranges) == 0 {
		return nil
	}
	slices.Sort(ranges)
	return &Conflict{Keys: keys, Ranges: slices.Compact(ranges)}
}

// same counts the keys that were already there. If all of them are left and there are no others,
// nothing has changed.
func (m *Map) rangeUnchanged(r Range, at kv.Version) bool {
	old, all := 0, 0
	for it := range m.From(max(r.Prefix, r.After)) {
		if it.Key == r.After {
			continue
		}
		if !r.holds(it.Key) || all > r.Count {
			break
		}
		all++
		if it.Version <= at {
			old++
		}
	}
	return old == r.Count && all == r.Count
}
