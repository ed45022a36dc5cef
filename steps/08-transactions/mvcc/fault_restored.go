package mvcc

import "zeyrho/steps/01-map/kv"

// Reached reports whether the map has applied all entries up to a read timestamp. It can be false after a restore
// from a backup: the map has gone back to an older version, but a client may still hold a newer timestamp.
func (m *Map) Reached(timestamp kv.Version) bool { return timestamp <= m.Timestamp() }
