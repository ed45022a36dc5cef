package script

import "zeyrho/harness/internal/curl"

// Unrecorded keeps the requests of do out of the history. It is for keys that the script itself makes unreadable.
// No other request may be under way.
func (s *Script) Unrecorded(do func()) {
	recording := s.client
	s.client = curl.New()
	defer func() {
		s.client.Close()
		s.client = recording
	}()
	do()
}
