package mvcc

import "zeyrho/steps/01-map/kv"

// Reached reports whether the map has applied all entries up to a read timestamp. After a restore from
// a backup it may not have: a client can still hold a timestamp from before the restore.
func (m *Map) Reached(timestamp kv.Version) bool { return timestamp <= m.Timestamp() }
