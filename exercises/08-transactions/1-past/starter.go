//go:build starter

package mvcc

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

// KeepSnapshot takes a read snapshot of the current map, and returns its read timestamp.
//
// EXERCISE 8.1: this version keeps only the last read snapshot that anybody asked for.
func (m *Map) KeepSnapshot() kv.Version {
	now := m.Timestamp()
	latest := snapshot{timestamp: now, tree: m.Freeze(), bytesWritten: m.bytesWritten}
	m.snapshots = []snapshot{latest}
	return now
}

// At returns the map as it was at a read timestamp, or nil if that read snapshot is not kept.
//
// EXERCISE 8.1: this version shows the same read snapshot to everybody.
func (m *Map) At(timestamp kv.Version) *tree.Frozen {
	if len(m.snapshots) == 0 {
		return nil
	}
	return m.snapshots[0].tree
}
