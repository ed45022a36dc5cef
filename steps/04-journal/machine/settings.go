package machine

import (
	"encoding/binary"
	"fmt"

	"zeyrho/steps/03-server/session"
)

// Settings are chosen when a store is created. They are the first entry of its log and
// never change.
type Settings struct {
	Sessions    int    // maximum number of sessions
	Incarnation string // the prefix of all session names; it distinguishes this store's sessions from those of another store
}

// maxSessions is the upper limit for Settings.Sessions. It fits in an int on every platform.
const maxSessions = 1<<31 - 1

// Complete replaces each zero field with its default: room for 10,000 sessions and a random
// incarnation. It refuses settings that ReadSettings would refuse.
func (s Settings) Complete() (Settings, error) {
	if s.Sessions == 0 {
		s.Sessions = 10_000
	}
	if s.Sessions < 0 || s.Sessions > maxSessions {
		return Settings{}, fmt.Errorf("room for %d sessions: there may be at most %d", s.Sessions, maxSessions)
	}
	if s.Incarnation == "" {
		s.Incarnation = session.NewIncarnation()
	}
	return s, nil
}

// AppendSettings encodes s as the content of a log entry, and appends it to b.
func AppendSettings(b []byte, s Settings) []byte {
	b = append(b, kindSettings)
	b = binary.LittleEndian.AppendUint64(b, uint64(s.Sessions))
	return append(b, s.Incarnation...)
}

// ReadSettings decodes a log entry that AppendSettings encoded.
func ReadSettings(b []byte) (Settings, error) {
	if len(b) < 9 || b[0] != kindSettings {
		return Settings{}, fmt.Errorf("the first entry must be the settings: %w", ErrRecord)
	}
	n := binary.LittleEndian.Uint64(b[1:])
	if n == 0 || n > maxSessions {
		return Settings{}, fmt.Errorf("settings with room for %d sessions: %w", n, ErrRecord)
	}
	return Settings{int(n), string(b[9:])}, nil
}
