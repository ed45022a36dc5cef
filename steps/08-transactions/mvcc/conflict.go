package mvcc

import (
	"slices"

	"zeyrho/steps/01-map/kv"
)

// Conflict returns what has changed since t saw it, or nil if nothing has.
func (m *Map) Conflict(t Txn) *Conflict {
	c := Conflict{Keys: map[string]kv.Version{}}
	for key, seen := range t.If {
		if now := m.find(key).Version; now != seen {
			c.Keys[key] = now
		}
	}
	for _, r := range t.Ranges {
		if !m.same(r, t.At) && !slices.Contains(c.Ranges, r.Prefix) {
			c.Ranges = append(c.Ranges, r.Prefix)
		}
	}
	if len(c.Keys)+len(c.Ranges) == 0 {
		return nil
	}
	return &c
}

// find is like Get, but does not copy the value.
func (m *Map) find(key string) (it kv.Item) {
	for it = range m.From(key) {
		break
	}
	if it.Key != key {
		return kv.Item{}
	}
	return it
}

// same reports whether a range is unchanged since at. If it has as many keys as then, and none is
// newer, then every key was there before and none is missing.
func (m *Map) same(r Range, at kv.Version) bool {
	n := 0
	for it := range m.From(max(r.Prefix, r.After)) {
		switch {
		case it.Key == r.After:
			continue
		case !r.holds(it.Key):
			return n == r.Count
		case it.Version > at, n == r.Count:
			return false
		}
		n++
	}
	return n == r.Count
}
