package mvcc

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// Conflict returns what has changed since t saw it, or nil if nothing has.
func (m *Map) Conflict(t Txn) *Conflict {
	c := Conflict{Keys: map[string]kv.Version{}}
	for key, seen := range t.If {
		now := m.find(key).Version
		if now != seen {
			c.Keys[key] = now
		}
	}

	for _, r := range t.Ranges {
		changed := !m.rangeUnchanged(r, t.At)
		if changed && !slices.Contains(c.Ranges, r.Prefix) {
			c.Ranges = append(c.Ranges, r.Prefix)
		}
	}

	if len(c.Keys) == 0 && len(c.Ranges) == 0 {
		return nil
	}
	return &c
}

// rangeUnchanged reports whether a range is unchanged since at. If it has as many keys as then,
// and none is newer, then every key was there before and none is missing.
func (m *Map) rangeUnchanged(r Range, at kv.Version) bool {
	count := 0
	for it := range m.From(max(r.Prefix, r.After)) {
		if it.Key == r.After {
			continue
		}
		if !r.holds(it.Key) {
			break
		}

		count++
		newer := it.Version > at
		if newer || count > r.Count {
			return false
		}
	}
	return count == r.Count
}

// find is like Get, but does not copy the value.
func (m *Map) find(key string) kv.Item {
	for it := range m.From(key) {
		if it.Key == key {
			return it
		}
		break // only the first key can be the right one
	}
	return kv.Item{}
}

// Conflict says why a transaction did not happen: another client was faster.
type Conflict struct {
	Keys   map[string]kv.Version `json:"keys"`             // current version of each changed key; 0 means absent
	Ranges []string              `json:"ranges,omitempty"` // prefixes of the changed ranges
}

func (c *Conflict) Error() string {
	var all []string
	for _, key := range slices.Sorted(maps.Keys(c.Keys)) {
		if v := c.Keys[key]; v == 0 {
			all = append(all, fmt.Sprintf("%.60q is absent", key))
		} else {
			all = append(all, fmt.Sprintf("%.60q is at version %d", key, v))
		}
	}
	for _, prefix := range c.Ranges {
		all = append(all, fmt.Sprintf("there are other keys that begin with %.60q, or other values", prefix))
	}

	if len(all) == 0 {
		return "somebody was faster, and has undone it again"
	}
	const most = 5
	if len(all) > most {
		all = append(all[:most], fmt.Sprintf("and so on: %d in all", len(all)))
	}
	return strings.Join(all, ", ")
}
