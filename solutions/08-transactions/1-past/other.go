//go:build solution

package mvcc

import (
	"cmp"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

func (m *Map) KeepSnapshot() kv.Version {
	now := m.Timestamp()
	if m.At(now) == nil {
		m.snapshots = append(m.snapshots, snapshot{now, m.Freeze(), m.bytesWritten})
	}
	return now
}

// At uses a binary search, since the read snapshots are in order.
func (m *Map) At(timestamp kv.Version) *tree.Frozen {
	i, found := slices.BinarySearchFunc(m.snapshots, timestamp, func(s snapshot, timestamp kv.Version) int {
		return cmp.Compare(s.timestamp, timestamp)
	})
	if !found {
		return nil
	}
	return m.snapshots[i].tree
}
