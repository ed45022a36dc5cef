//go:build starter

package mvcc

import "zeyrho/steps/01-map/kv"

// changedKeys returns the current version of each key that has changed since t read item.
//
// EXERCISE 8.2: this version checks only whether two transactions write the same key.
func (m *Map) changedKeys(t Txn) map[string]kv.Version {
	changed := map[string]kv.Version{}
	for _, write := range t.writes() {
		seen, wasRead := t.If[write.Key]
		now := m.find(write.Key).Version
		if wasRead && now != seen {
			changed[write.Key] = now
		}
	}
	return changed
}

// rangeUnchanged reports whether a range is unchanged since at.
//
// EXERCISE 8.2: this version is content if there are as many keys as before.
func (m *Map) rangeUnchanged(r Range, at kv.Version) bool {
	n := 0
	for item := range m.From(r.Prefix) {
		if r.contains(item.Key) {
			n++
		}
	}
	return n == r.Count
}
