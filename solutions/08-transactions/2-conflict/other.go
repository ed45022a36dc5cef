//go:build solution

package mvcc

import (
	"maps"

	"zeyrho/steps/01-map/kv"
)

// changedKeys looks up every key, and then drops the unchanged ones.
func (m *Map) changedKeys(t Txn) map[string]kv.Version {
	current := map[string]kv.Version{}
	for key := range t.If {
		current[key] = m.find(key).Version
	}
	maps.DeleteFunc(current, func(key string, now kv.Version) bool { return now == t.If[key] })
	return current
}

// rangeUnchanged counts the keys that were already there. If all of them are left and there are no others,
// nothing has changed.
func (m *Map) rangeUnchanged(r Range, at kv.Version) bool {
	old, all := 0, 0
	for item := range m.From(max(r.Prefix, r.After)) {
		if item.Key == r.After {
			continue
		}
		if !r.contains(item.Key) || all > r.Count {
			break
		}
		all++
		if item.Version <= at {
			old++
		}
	}
	return old == r.Count && all == r.Count
}
