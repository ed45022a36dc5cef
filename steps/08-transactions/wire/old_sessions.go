package wire

import (
	"bytes"

	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/support/saved"
)

// InOldForm returns request q as an older release would have logged it. The parameter old is that release's
// encoding of the change, such as the JSON that the client sent.
//
// A session recognises a retry by its request number and a checksum of the logged bytes. Suppose an older
// release logged a request, and the client retries it after an upgrade. The bytes now differ, so the retry
// gets session.ErrReused. The server then logs it once more in the old encoding. This second entry cannot change a
// key, because its request number has been used: a real retry gets the original answer, and any other request gets
// session.ErrReused again.
func InOldForm(q machine.Request, old []byte) machine.Request {
	q.Change = bytes.TrimPrefix(old, []byte(saved.Mark)) // older releases removed the byte order mark before logging
	return q
}
