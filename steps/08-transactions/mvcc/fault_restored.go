package mvcc

import "zeyrho/steps/01-map/kv"

// Reached reports whether the map has reached a read timestamp. A store that was restored from a
// backup may be behind what its clients have seen.
func (m *Map) Reached(timestamp kv.Version) bool { return timestamp <= m.Timestamp() }
