package partition

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// Group describes one group of nodes and the keys it holds.
type Group struct {
	Name string `json:"name"`
	From string `json:"from"` // the group's split point: the lowest key that it holds; "" for the first group
	At   string `json:"at"`   // where clients reach its nodes: URL[,URL...]
}

// Groups is the shard map: all groups, in the order of their keys. A group holds the keys from its field From up to
// the next group's From. In the default map below, group "a" has "alice", and group "b" has "m" and "zoe".
type Groups []Group

// Two is the default shard map: two groups on this machine.
var Two = Groups{
	{"a", "", "http://127.0.0.1:7108,http://127.0.0.1:7109,http://127.0.0.1:7110"},
	{"b", "m", "http://127.0.0.1:7118,http://127.0.0.1:7119,http://127.0.0.1:7120"},
}

// Named returns the group with that name.
func (all Groups) Named(name string) (Group, error) {
	if i := all.named(name); i >= 0 {
		return all[i], nil
	}
	return Group{}, fmt.Errorf("%w group: there is no %.80q", kv.ErrInvalid, name)
}

// named returns the index of the group with that name, or -1.
func (all Groups) named(name string) int {
	return slices.IndexFunc(all, func(g Group) bool { return g.Name == name })
}

// of returns the index of the group that holds key.
func (all Groups) of(key string) int {
	firstAfter := sort.Search(len(all), func(i int) bool { return all[i].From > key })
	return firstAfter - 1
}

// overlaps reports whether the i-th group's key range overlaps r. Every range overlaps at least one group, even a
// range that can contain no keys.
func (all Groups) overlaps(i int, r kv.Range) bool {
	start := max(r.Prefix, r.After)
	endsBefore := i+1 < len(all) && all[i+1].From <= start
	beginsAfter := all[i].From > start && !strings.HasPrefix(all[i].From, r.Prefix)
	return !endsBefore && !beginsAfter
}
