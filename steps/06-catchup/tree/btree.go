package tree

import (
	"iter"

	"github.com/tidwall/btree/v2"
)

// sortedItems is the part of btree.Map that this package uses.
//
// It is an interface only to keep builds fast. If a field of this package's Map had the generic type btree.Map, Go
// would compile the whole B-tree again for each package that uses Map, even indirectly. That takes half a second
// per package.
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

// newSortedItems returns an empty tree. It must not be inlined, or Go would compile the generic B-tree again in
// each calling package, which slows down the build.
//
//go:noinline
func newSortedItems() sortedItems { return bTree{new(btree.Map[string, item])} }

// Clone returns a copy in constant time. The two trees share their nodes until one of them changes.
func (t bTree) Clone() sortedItems { return bTree{t.Map.Clone()} }
