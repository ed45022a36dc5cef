package kv

import (
	"fmt"
	"slices"
	"strings"
)

// Range selects the keys for a scan, which returns them in ascending byte order.
type Range struct {
	Prefix string // only keys with this prefix; "" means all
	After  string // only keys greater than this one; usually the last key of the previous page
	Limit  int    // maximum number of items, capped at MaxScan; 0 means MaxScan
}

// Check returns nil if r is a valid range, or an error that wraps ErrInvalid.
func (r Range) Check() error {
	if r.Limit < 0 {
		return fmt.Errorf("%w limit: %d is negative", ErrInvalid, r.Limit)
	}
	return nil
}

// Max returns the maximum number of items on a page of r.
func (r Range) Max() int {
	if r.Limit == 0 {
		return MaxScan
	}
	return min(r.Limit, MaxScan)
}

// Page is the answer to a scan.
type Page struct {
	Items []Item // sorted by key; the values are the caller's own copies
	More  bool   // whether more items follow; to get them, set After to the last key
}

// Scan returns the items of a range, sorted by key.
//
// It looks at every key of the map, every time. That is good enough for thousands of keys.
// A store with millions of keys keeps them in a sorted structure (a
// B-tree, a skip list) instead.
func (m *Map) Scan(r Range) Page {
	var p Page
	size := 0
	for _, k := range m.first(r, r.Max()+1) {
		if len(p.Items) == r.Max() || size >= MaxPage {
			p.More = true
			break
		}
		it := m.Get(k)
		p.Items = append(p.Items, it)
		size += len(it.Value)
	}
	return p
}

// first returns the first n keys of a range, sorted. It never sorts more than 2n keys
// at a time: keys that cannot be among the first n are skipped. Sorting all keys would be
// simpler, and ten times slower for half a million keys.
func (m *Map) first(r Range, n int) []string {
	var keys []string
	last := "" // an upper bound on the first n keys; "" until one is known
	for k := range m.items {
		if !strings.HasPrefix(k, r.Prefix) || k <= r.After || last != "" && k > last {
			continue
		}
		if keys = append(keys, k); len(keys) == 2*n {
			slices.Sort(keys)
			keys = keys[:n]
			last = keys[n-1]
		}
	}
	slices.Sort(keys)
	return keys[:min(n, len(keys))]
}
