//go:build starter

package mvcc

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

// Keep keeps the current map for a while and returns the version to pass to At.
//
// EXERCISE 8.1: this version keeps only the last moment that anybody asked for.
func (m *Map) Keep() kv.Version {
	m.moments = []moment{{m.Freeze(), m.written}}
	return version(m.Applied())
}

// At returns the map as it was at v, or nil if that moment is not kept.
//
// EXERCISE 8.1: this version shows the same moment to everybody.
func (m *Map) At(v kv.Version) *tree.Frozen {
	if len(m.moments) == 0 {
		return nil
	}
	return m.moments[0].Frozen
}
