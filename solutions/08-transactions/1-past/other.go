//go:build solution

package mvcc

import (
	"cmp"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

func (m *Map) KeepSnapshot() kv.Version {
	now := version(m.Applied())
	if m.At(now) == nil {
		m.readSnapshots = append(m.readSnapshots, readSnapshot{Frozen: m.Freeze(), written: m.written})
	}
	return now
}

// At uses a binary search, since the read snapshots are in order.
func (m *Map) At(v kv.Version) *tree.Frozen {
	i, found := slices.BinarySearchFunc(m.readSnapshots, v, func(then readSnapshot, v kv.Version) int {
		return cmp.Compare(version(then.Applied()), v)
	})
	if !found {
		return nil
	}
	return m.readSnapshots[i].Frozen
}
