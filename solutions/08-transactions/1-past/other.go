//go:build solution

package mvcc

import (
	"cmp"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

func (m *Map) Keep() kv.Version {
	now := version(m.Applied())
	if m.At(now) == nil {
		m.moments = append(m.moments, moment{Frozen: m.Freeze(), written: m.written})
	}
	return now
}

// At uses a binary search, since the moments are in order.
func (m *Map) At(v kv.Version) *tree.Frozen {
	i, found := slices.BinarySearchFunc(m.moments, v, func(then moment, v kv.Version) int {
		return cmp.Compare(version(then.Applied()), v)
	})
	if !found {
		return nil
	}
	return m.moments[i].Frozen
}
