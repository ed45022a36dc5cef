package twophase

import (
	"iter"
	"slices"

	"zeyrho/steps/01-map/kv"
)

// The records share a tree with the clients' keys. This file tells the two apart.

// hidden is the prefix of the keys that no client sees. It is not UTF-8, so they sort after all
// others. The key hidden itself, and the keys from afterRecords on, are left to an outer map.
const (
	hidden       = "\xff"
	afterRecords = "\xff\xff"
)

// Tree is a Map, or a Map as it once was.
type Tree interface {
	From(key string) iter.Seq[kv.Item]
	Scan(r kv.Range) kv.Page
}

// recordsIn returns the records in t.
func recordsIn(t Tree) iter.Seq[kv.Item] {
	return func(yield func(kv.Item) bool) {
		for it := range t.From(hidden + "\x00") {
			if it.Key >= afterRecords || !yield(it) {
				return
			}
		}
	}
}

func isHidden(it kv.Item) bool { return it.Key >= hidden }

// Scan scans t as a client may see it: without the hidden keys.
func Scan(t Tree, r kv.Range) kv.Page {
	page := t.Scan(r)
	if i := slices.IndexFunc(page.Items, isHidden); i >= 0 {
		return kv.Page{Items: page.Items[:i]}
	}

	if page.More { // but perhaps only hidden keys
		last := page.Items[len(page.Items)-1]
		next := t.Scan(kv.Range{Prefix: r.Prefix, After: last.Key, Limit: 1})
		page.More = !isHidden(next.Items[0])
	}
	return page
}

// Len returns the number of keys that are not hidden.
func (m *Map) Len() int {
	n := m.Map.Len() - m.records
	if m.Get(hidden).Exists() {
		n--
	}
	for range m.From(afterRecords) {
		n--
	}
	return n
}
