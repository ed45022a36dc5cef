package rebalance

import "zeyrho/steps/01-map/kv"

// Join is the entry that gives a group its name and its first shard map.
type Join struct {
	Group    string   `json:"group"`
	ShardMap ShardMap `json:"layout"`
}

// applyJoin gives the group its name and first shard map. If the group has already joined, nothing changes.
// applyJoin refuses j if this group has a key that j's shard map assigns to another group. Clients would look for
// that key in the other group, and never find it.
func (m *Map) applyJoin(v kv.Version, j Join) kv.Result {
	if m.State.Joined() {
		return m.repeat(v)
	}
	if _, found := m.Stray(j); found {
		return m.refuse(v)
	}
	return m.save(v, State{Group: j.Group, ShardMap: j.ShardMap})
}

// Stray looks for a key that is in this group although j's shard map assigns it to another group. It checks both
// the stored keys and the keys that prepared transactions have locked. It returns such a key and true, if there is one.
func (m *Map) Stray(j Join) (string, bool) {
	share := j.ShardMap.Share(j.Group)
	for _, key := range []string{m.firstFrom(""), m.firstFrom(share.End())} {
		if key < hidden && !share.Holds(key) {
			return key, true
		}
	}
	for _, p := range m.Open {
		if key, outside := share.Outside(*p.Txn); outside {
			return key, true
		}
	}
	return "", false
}

// firstFrom returns the first stored key at or after the given key. If there is none, it returns "\xff", which
// sorts after every client's key.
func (m *Map) firstFrom(key string) string {
	for it := range m.From(key) {
		return it.Key
	}
	return hidden
}
