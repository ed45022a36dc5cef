package machine

import "zeyrho/steps/03-server/session"

// Export returns the state of the machine's sessions. Together with the contents of its
// map, that is the whole machine.
func (m *Machine) Export() session.State { return m.sessions.Export() }

// Restore returns a machine with these sessions and this map, and takes ownership of both.
// They must date from the same moment, that is, from after the same entry.
func Restore(sessions *session.Table, m Map) *Machine { return &Machine{m, sessions} }
