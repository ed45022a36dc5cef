package rebalance

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/steps/08-transactions/mvcc"
)

// ShardMap records which groups exist, and the key at which each group's range begins: its split point. A shard map
// is never modified: a move of keys between groups makes a new one.
type ShardMap struct {
	Number int     `json:"number"` // the number of the move that produced this map; 0 for the first shard map
	Groups []Group `json:"groups"` // sorted by key range; a move never changes this order

	// Store is a random ID, chosen when the store is created. It lets a group recognise a data directory that
	// belongs to another store. It is "" in a store that was created by an older release.
	Store string `json:"store,omitempty"`
}

// Group is one group's entry in a shard map. Its key range runs from From to the next group's From.
type Group struct {
	Name string `json:"name"`
	From string `json:"from"` // the first key of its range (its split point); "" for the first group
	At   string `json:"at"`   // the initial addresses of its nodes: URL[,URL...]
}

// sameStore reports whether two shard maps belong to the same store: they have the same store ID and first group.
func (sm ShardMap) sameStore(other ShardMap) bool {
	return sm.Store == other.Store && sm.Groups[0].Name == other.Groups[0].Name
}

// index returns the index of the group with that name, or -1.
func (sm ShardMap) index(name string) int {
	return slices.IndexFunc(sm.Groups, func(g Group) bool { return g.Name == name })
}

// Named returns the group with that name and reports whether there is one.
func (sm ShardMap) Named(name string) (Group, bool) {
	if i := sm.index(name); i >= 0 {
		return sm.Groups[i], true
	}
	return Group{}, false
}

// Owner returns the group whose key range contains key.
func (sm ShardMap) Owner(key string) Group {
	owner := sm.Groups[0]
	for _, g := range sm.Groups {
		if g.From <= key {
			owner = g
		}
	}
	return owner
}

// Share returns the key range of the group with that name. The range is empty if sm has no such group.
func (sm ShardMap) Share(name string) Span {
	i := sm.index(name)
	if i < 0 {
		return Span{hidden, hidden}
	}

	share := Span{From: sm.Groups[i].From}
	if i+1 < len(sm.Groups) {
		share.To = sm.Groups[i+1].From
	}
	return share
}

// withSplitPoint returns a copy of sm in which the named group's range begins at the given key.
func (sm ShardMap) withSplitPoint(name, from string) ShardMap {
	sm.Groups = slices.Clone(sm.Groups)
	sm.Groups[sm.index(name)].From = from
	return sm
}

// Span is a range of keys: those with From ≤ key < To.
type Span struct {
	From string `json:"from"`
	To   string `json:"to,omitempty"` // "" means the span has no end
}

// End returns a string that is greater than every key in s.
func (s Span) End() string {
	if s.To == "" {
		return hidden
	}
	return s.To
}

// Holds reports whether key is in s.
func (s Span) Holds(key string) bool { return s.From <= key && (s.To == "" || key < s.To) }

// without returns the parts of s that lie outside other, as zero, one or two spans.
func (s Span) without(other Span) []Span {
	var rest []Span
	if end := min(s.End(), other.From); s.From < end {
		rest = append(rest, Span{s.From, strings.TrimSuffix(end, hidden)})
	}
	if from := max(s.From, other.End()); from < s.End() {
		rest = append(rest, Span{from, s.To})
	}
	return rest
}

// overlaps reports whether the scanned range r overlaps s: r either starts inside s, or starts before s and extends into s.
func (s Span) overlaps(r mvcc.Range) bool {
	start := max(r.Prefix, r.After)
	reachesIn := start < s.From && s.From < s.End() && strings.HasPrefix(s.From, r.Prefix) && (r.To == "" || s.From <= r.To)
	return s.Holds(start) || reachesIn
}

// Touches reports whether t reads or writes anything in s.
func (s Span) Touches(t mvcc.Txn) bool {
	return slices.ContainsFunc(keysOf(t), s.Holds) || slices.ContainsFunc(t.Ranges, s.overlaps)
}

// Outside returns a key that t reads or writes outside s, and reports whether there is one. If t has scanned a range
// that does not overlap s, the start of that range counts as such a key.
func (s Span) Outside(t mvcc.Txn) (string, bool) {
	outside := slices.DeleteFunc(keysOf(t), s.Holds)
	for _, r := range t.Ranges {
		if !s.overlaps(r) {
			outside = append(outside, max(r.Prefix, r.After))
		}
	}

	if len(outside) == 0 {
		return "", false
	}
	return slices.Min(outside), true
}

func (s Span) String() string {
	switch {
	case s.From == hidden:
		return "no keys"
	case s.From == "" && s.To == "":
		return "all keys"
	case s.From == "":
		return fmt.Sprintf("the keys before %.80q", s.To)
	case s.To == "":
		return fmt.Sprintf("the keys from %.80q on", s.From)
	default:
		return fmt.Sprintf("the keys from %.80q up to %.80q", s.From, s.To)
	}
}

// keysOf returns the individual keys that t reads or writes, but not its scanned ranges. Internal keys (prefix
// 0xff) are left out, because they belong to no group's key range and never move.
func keysOf(t mvcc.Txn) []string {
	keys := slices.Concat(slices.Sorted(maps.Keys(t.If)), slices.Sorted(maps.Keys(t.Put)), t.Delete)
	return slices.DeleteFunc(keys, func(key string) bool { return key >= hidden })
}
