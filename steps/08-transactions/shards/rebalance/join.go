package rebalance

import "zeyrho/steps/01-map/kv"

// Join is the entry that gives a group its name and its first shard map.
type Join struct {
	Group    string   `json:"group"`
	ShardMap ShardMap `json:"layout"`
}

// applyJoin gives the group its name and first shard map. It ignores any later Join. It refuses if the group
// has a key that j assigns to another group, because no client could reach that key afterwards.
func (m *Map) applyJoin(v kv.Version, j Join) kv.Result {
	if m.State.Joined() {
		return m.repeat(v)
	}
	if _, found := m.Stray(j); found {
		return m.refuse(v)
	}
	return m.save(v, State{Group: j.Group, ShardMap: j.ShardMap})
}

// Stray looks for a key that m stores, or has locked for a prepared transaction, but that j assigns to another
// group. It reports whether it found one.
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
