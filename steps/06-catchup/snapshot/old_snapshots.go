package snapshot

import (
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
)

// magic2 begins a snapshot in version 2 of the format, which is read but never written. It differs
// from version 3 only in its sessions.
const magic2 = "zeyrho06\x02\x00\x00\x00"

// slotOfVersion2 reads a session that has no checksum of its request. Sum stays 0, which
// session.Table takes to mean unknown.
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
