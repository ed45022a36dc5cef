//go:build starter

package mapped

// Append adds a payload to the log. The caller must hold the writers' lock. Any error wraps
// ErrFull or ErrDamaged and means that nothing has happened.
//
// EXERCISE 2.1: the starter first reserves the space it needs, so that nobody else writes
// there, and then fills it.
func Append(m Memory, payload []byte) error {
	at, f := m.Published(), frame(payload)
	if at > m.Size() || uint64(len(f)) > m.Size()-at {
		return ErrFull
	}
	m.Publish(at + uint64(len(f)))
	m.Write(at, f)
	return nil
}
