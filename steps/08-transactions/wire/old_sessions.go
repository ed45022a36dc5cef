package wire

import (
	"bytes"

	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/support/saved"
)

// InOldForm returns q as an older release would have logged it, with the record old.
//
// A session remembers a checksum of the logged bytes. So after an upgrade, the retry of such a request looks
// like another request with the same number, and gets session.ErrReused. Logging it again in the old
// encoding changes no key, because the number is used up: it gets the first answer, or the same error.
func InOldForm(q machine.Request, old []byte) machine.Request {
	q.Change = bytes.TrimPrefix(old, []byte(saved.Mark)) // a byte order mark was never logged
	return q
}
