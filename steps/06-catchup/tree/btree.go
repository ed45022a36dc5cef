package tree

import (
	"iter"

	"github.com/tidwall/btree/v2"
)

// sortedItems is the part of btree.Map that this package uses.
//
// It is an interface only to keep builds fast. With the generic type in a field of Map, Go would compile the
// whole B-tree again for each package that uses a Map, even indirectly, at half a second each.
type sortedItems interface {
	Len() int
	Get(key string) item
	Set(key string, it item) (old item, replaced bool)
	PushBack(key string, it item) (ok bool)
	Delete(key string) (old item, removed bool)
	Ascend(from string) iter.Seq2[string, item]
	Descend(from string) iter.Seq2[string, item]
	Clone() sortedItems
}

type bTree struct{ *btree.Map[string, item] }

// newSortedItems returns an empty tree. Inlining it would bring the generic type into its callers' packages.
//
//go:noinline
func newSortedItems() sortedItems { return bTree{new(btree.Map[string, item])} }

// Clone returns a copy in constant time. The two trees share their nodes until one of them changes.
func (t bTree) Clone() sortedItems { return bTree{t.Map.Clone()} }
