//go:build starter

package kv

// Apply executes e's command. Every entry uses up its version, whether or not its
// condition held.
//
// Entries must arrive in version order, but gaps are allowed. An entry that is out of order
// or has no op is a bug in the caller, and Apply must panic.
//
// EXERCISE 1.1: the starter does as it is told. It ignores conditions, and it keeps the
// caller's own slice.
func (m *Map) Apply(e Entry) Result {
	m.applied = e.Version
	c := e.Command
	if c.Op == OpDelete {
		delete(m.items, c.Key)
	} else {
		m.items[c.Key] = item{c.Value, e.Version}
	}
	return Result{Done, e.Version}
}
