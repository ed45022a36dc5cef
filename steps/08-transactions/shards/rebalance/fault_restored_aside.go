package rebalance

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// A group that has missed moves, for example after a restore from a backup, catches up in a "rejoin". The group may
// then hold keys that it no longer owns. It quarantines those keys: it keeps them, but does not serve them.
//
// The quarantined keys form a numbered list, oldest first. The n-th is stored under a key with up to three parts:
// quarantineKey(n), the client's key, and an optional label that names the store that the key came from.
//
// Quarantined keys are normally never served again, because a delete leaves no tombstone. Suppose group b
// quarantines the key nina, and a client then deletes nina in group a. If a move brought b's copy back, it would undo
// that delete. There is one exception. A group may leave its store for another one, and later return. It then serves
// again the keys that it quarantined on leaving, because no group of the first store has served them in the meantime.

// quarantineKey returns the prefix under which the n-th quarantined key is stored.
func quarantineKey(n int) string { return fmt.Sprintf("%s%010d", quarantine, n) }

// label returns a string that identifies the store that sm describes. All shard maps of one store have the same label.
// A quarantined key is stored with this label as a suffix, to record which store the key came from. The label begins
// with a byte that no client's key contains.
func (sm ShardMap) label() string { return hidden + sm.Store + "/" + sm.Groups[0].Name }

// parseQuarantineKey splits the stored key of a quarantined item into the client's key and the store's label.
func parseQuarantineKey(stored string) (key, label string) {
	rest := stored[len(quarantineKey(0)):]
	key, _, _ = strings.Cut(rest, hidden)
	return key, rest[len(key):]
}

// quarantineRule decides whether a key leaves quarantine and is served again. The parameter label names the store that
// the key came from. If the key stays in quarantine, nextLabel replaces that label.
type quarantineRule func(key, label string) (returns bool, nextLabel string)

// quarantineRule returns the rule that decides which quarantined keys the group serves again once it has applied r.
// The parameters now and next are the group's state before and after it applies r.
func (r Rejoin) quarantineRule(now, next State) quarantineRule {
	if !r.LeaveAside {
		return r.olderQuarantineRule(now, next)
	}
	return func(key, label string) (bool, string) {
		// The key was quarantined while the group belonged to its current store. Since then, that store has been serving
		// the key's range, so a client may have deleted the key. Drop the key's label, so that the key is never served again.
		if label == now.ShardMap.label() {
			return false, ""
		}
		return label == next.ShardMap.label() && next.served().Holds(key), label
	}
}

// rebuildQuarantine rewrites the list of quarantined keys. First it releases each key that the rule selects, unless
// the group already serves a key of that name. Then it adds the given items to the list. It returns the length of
// the new list, and the commands that delete what is left of the old list.
func (m *Map) rebuildQuarantine(rule quarantineRule, strays []Item) (int, []kv.Command) {
	earlier := m.itemsIn(Span{quarantine, transit})
	var list []Item
	for _, it := range slices.Backward(earlier) { // newest first: if a key was quarantined twice, its latest value wins
		key, label := parseQuarantineKey(it.Key)
		returns, label := rule(key, label)
		if returns && !m.Get(key).Exists() {
			m.insert(key, it)
		} else {
			list = append(list, Item{key + label, it.Value, it.Version})
		}
	}

	slices.Reverse(list)
	list = append(list, strays...)
	return len(list), m.replaceQuarantine(earlier, list)
}

// replaceQuarantine stores the given items as the new list of quarantined keys, numbered from 1. The first argument
// is the old list. Storing the new list overwrites some of the old items; the returned commands delete the rest.
func (m *Map) replaceQuarantine(earlier, items []Item) (deletes []kv.Command) {
	for i, it := range items {
		m.insert(quarantineKey(i+1)+it.Key, it)
	}
	for i, it := range earlier {
		if i >= len(items) || it.Key != quarantineKey(i+1)+items[i].Key {
			deletes = append(deletes, kv.Delete(it.Key))
		}
	}
	return deletes
}

// SetAside returns one page of this group's quarantined keys. The parameter skip says how many keys to leave out at the
// start. A page is limited by MaxKeys and MaxBytes. The values are not copies, so the caller must not modify them.
func (m *Map) SetAside(skip int) []Item {
	var items []Item
	size := 0
	for it := range m.From(quarantineKey(skip + 1)) {
		if !strings.HasPrefix(it.Key, quarantine) || len(items) == MaxKeys || size >= MaxBytes {
			break
		}
		key, _ := parseQuarantineKey(it.Key)
		items = append(items, Item{key, it.Value, it.Version})
		size += len(it.Key) + len(it.Value)
	}
	return items
}
