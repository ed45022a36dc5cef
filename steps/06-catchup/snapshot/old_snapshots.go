package snapshot

import (
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
)

// magic2 is the header of a snapshot file in format version 2, which this release can read but never writes.
// The only difference from the current version, 3, is that a session has no checksum of its last request.
const magic2 = "zeyrho06\x02\x00\x00\x00"

// slotOfVersion2 reads one session from a file in format version 2, which stores no checksum of the
// session's last request. The field Sum stays 0, which session.Table takes to mean unknown.
func (r *reader) slotOfVersion2() (s session.Slot) {
	s.ID = session.ID(r.text())
	s.Number = r.number()
	s.Result.Status = kv.Status(r.number())
	s.Result.Version = kv.Version(r.number())
	return s
}

// isOldTemporary reports whether name is the temporary name that the first release gave to an unfinished snapshot.
func isOldTemporary(name string) bool {
	published, hasSuffix := strings.CutSuffix(name, ".new")
	_, isSnapshot := parseName(published)
	return hasSuffix && isSnapshot
}
