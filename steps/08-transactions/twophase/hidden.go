package twophase

import (
	"iter"
	"slices"

	"zeyrho/steps/01-map/kv"
)

// Transaction records are stored in the same tree as the clients' keys, under a reserved prefix. This file
// finds the records, and hides them from clients.

// The constant hidden is the prefix of internal keys, which no client sees. It is not valid UTF-8, so these keys
// sort after all client keys. Transaction records lie between "\xff" and afterRecords. The key "\xff" itself, and
// the keys from afterRecords on, are reserved for wrappers such as rebalance.Map.
const (
	hidden       = "\xff"
	afterRecords = "\xff\xff"
)

// Tree gives read access to the keys of a Map, or of one of its read snapshots.
type Tree interface {
	From(key string) iter.Seq[kv.Item]
	Scan(r kv.Range) kv.Page
}

// recordsIn returns the transaction records in t.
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

// Scan returns a page of the tree t for a client, leaving out internal keys such as transaction records.
func Scan(t Tree, r kv.Range) kv.Page {
	page := t.Scan(r)
	if i := slices.IndexFunc(page.Items, isHidden); i >= 0 {
		return kv.Page{Items: page.Items[:i]}
	}

	if page.More { // check that the next key is a client's: if only internal keys remain, this is the client's last page
		last := page.Items[len(page.Items)-1]
		next := t.Scan(kv.Range{Prefix: r.Prefix, After: last.Key, Limit: 1})
		page.More = !isHidden(next.Items[0])
	}
	return page
}

// Len returns the number of clients' keys. It does not count internal keys, such as transaction records.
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
