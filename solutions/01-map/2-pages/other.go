//go:build solution

package kv

import (
	"slices"
	"strings"
)

func (m *Map) Scan(r Range) Page {
	keys := m.first(r, r.Max()+1)
	items := make([]Item, 0, len(keys))
	for room := MaxPage; len(items) < min(len(keys), r.Max()) && room > 0; {
		it := m.Get(keys[len(items)])
		items = append(items, it)
		room -= len(it.Value)
	}
	return Page{Items: items, More: len(items) < len(keys)}
}

// first keeps its keys sorted by inserting each new key where it belongs.
func (m *Map) first(r Range, n int) (keys []string) {
	for k := range m.items {
		if !strings.HasPrefix(k, r.Prefix) || k <= r.After {
			continue
		}
		if at, _ := slices.BinarySearch(keys, k); at < n {
			keys = slices.Insert(keys, at, k)
			keys = keys[:min(n, len(keys))]
		}
	}
	return keys
}
