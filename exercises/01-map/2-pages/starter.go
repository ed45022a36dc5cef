//go:build starter

package kv

import (
	"maps"
	"slices"
)

// Scan returns the first items of a range, sorted by key, and whether there are more.
//
// EXERCISE 1.2: the starter shows everything.
func (m *Map) Scan(r Range) Page {
	var p Page
	for _, k := range m.first(r, r.Max()+1) {
		p.Items = append(p.Items, m.Get(k))
	}
	return p
}

// first returns the first n keys of a range, sorted.
//
// EXERCISE 1.2: the starter returns all keys, in whatever order the Go map yields them.
func (m *Map) first(r Range, n int) []string { return slices.Collect(maps.Keys(m.items)) }
