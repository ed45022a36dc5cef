//go:build starter

package mvcc

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

// KeepSnapshot keeps the current map for a while and returns the version to pass to At.
//
// EXERCISE 8.1: this version keeps only the last read snapshot that anybody asked for.
func (m *Map) KeepSnapshot() kv.Version {
	m.readSnapshots = []readSnapshot{{m.Freeze(), m.written}}
	return version(m.Applied())
}

// At returns the map as it was at v, or nil if that read snapshot is not kept.
//
// EXERCISE 8.1: this version shows the same read snapshot to everybody.
func (m *Map) At(v kv.Version) *tree.Frozen {
	if len(m.readSnapshots) == 0 {
		return nil
	}
	return m.readSnapshots[0].Frozen
}
