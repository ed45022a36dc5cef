package wire

import (
	"bytes"

	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/support/saved"
)

// This file is not part of the lesson. It serves the sessions that older logs and snapshots hold.

// InOldForm returns q as it would have been logged before an upgrade, when its record was old.
//
// A session remembers a checksum of the logged bytes. So in today's form, the retry of such a request
// looks like another request under the same number, and gets session.ErrReused. Asking again in the old
// form changes no key, because the number is used up: it gets the first answer, or is refused as well.
func InOldForm(q machine.Request, old []byte) machine.Request {
	q.Change = bytes.TrimPrefix(old, []byte(saved.Mark)) // a mark was never logged
	return q
}
