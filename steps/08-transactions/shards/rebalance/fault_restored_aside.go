package rebalance

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// The keys that a group has quarantined form a list, oldest first. Each is stored under asideKey, followed
// by its own name and the label of the store that it comes from, if it has one.
//
// They stay there, because a delete leaves no trace. Suppose b quarantines nina, and a client deletes her
// in a. If a move brought b's copy back, it would undo that delete. Only a group that has left its store,
// and rejoins it, gets back the keys that it quarantined on leaving: nobody has served them in that store since.

// asideKey returns the prefix of the n-th key that was quarantined.
func asideKey(n int) string { return fmt.Sprintf("%s%010d", aside, n) }

// label returns the suffix of the keys that are quarantined in the store of l. It begins with a byte that no
// key has, and is equal for two shard maps if sameStore holds.
func (sm ShardMap) label() string { return hidden + sm.Store + "/" + sm.Groups[0].Name }

// splitAside returns the name and the label in the stored key of an item that was quarantined.
func splitAside(stored string) (key, label string) {
	rest := stored[len(asideKey(0)):]
	key, _, _ = strings.Cut(rest, hidden)
	return key, rest[len(key):]
}

// asideRule decides whether a key that was quarantined returns, and which label it has if it stays.
type asideRule func(key, label string) (returns bool, nextLabel string)

// asideRule returns the rule of r, which takes a group from the state now to next.
func (r Rejoin) asideRule(now, next State) asideRule {
	if !r.LeaveAside {
		return r.olderAsideRule(now, next)
	}
	return func(key, label string) (bool, string) {
		if label == now.ShardMap.label() { // its store has served the range since, and may have deleted it
			return false, ""
		}
		return label == next.ShardMap.label() && next.served().Holds(key), label
	}
}

// sortAside restores the quarantined keys that match rule, unless a key of that name exists, and quarantines
// strays. It returns the new length of the list, and the commands that delete what is left of the old.
func (m *Map) sortAside(rule asideRule, strays []Item) (int, []kv.Command) {
	earlier := m.itemsIn(Span{aside, transit})
	var list []Item
	for _, it := range slices.Backward(earlier) { // of several copies, the latest returns
		key, label := splitAside(it.Key)
		returns, label := rule(key, label)
		if returns && !m.Get(key).Exists() {
			m.insert(key, it)
		} else {
			list = append(list, Item{key + label, it.Value, it.Version})
		}
	}

	slices.Reverse(list)
	list = append(list, strays...)
	return len(list), m.replaceAside(earlier, list)
}

// replaceAside numbers items from 1 and stores them. It returns the commands that delete what is left
// of the earlier list.
func (m *Map) replaceAside(earlier, items []Item) (deletes []kv.Command) {
	for i, it := range items {
		m.insert(asideKey(i+1)+it.Key, it)
	}
	for i, it := range earlier {
		if i >= len(items) || it.Key != asideKey(i+1)+items[i].Key {
			deletes = append(deletes, kv.Delete(it.Key))
		}
	}
	return deletes
}

// SetAside returns the keys that this group has quarantined, except the first skip of them, and no more
// than one move would carry. Their values are lent: the caller must not modify them.
func (m *Map) SetAside(skip int) []Item {
	var items []Item
	size := 0
	for it := range m.From(asideKey(skip + 1)) {
		if !strings.HasPrefix(it.Key, aside) || len(items) == MaxKeys || size >= MaxBytes {
			break
		}
		key, _ := splitAside(it.Key)
		items = append(items, Item{key, it.Value, it.Version})
		size += len(it.Key) + len(it.Value)
	}
	return items
}
