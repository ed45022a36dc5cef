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
// release logged a request, and the client retries it after an upgrade. The new release encodes the request
// differently, so the checksums differ, and the retry gets session.ErrReused.
//
// The server then logs the retry once more, in the old encoding. This entry cannot change a key, because its
// request number has been used. If its checksum matches, the client gets the original answer. Otherwise the
// client gets session.ErrReused.
func InOldForm(q machine.Request, old []byte) machine.Request {
	q.Change = bytes.TrimPrefix(old, []byte(saved.Mark)) // older releases removed the byte order mark before logging
	return q
}
