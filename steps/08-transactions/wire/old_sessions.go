package wire

import (
	"bytes"
	"context"
	"errors"

	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/support/saved"
)

// writeAcrossUpgrade is like Write, but also recognises the retry of a request that an older release
// logged as the JSON in body: see InOldForm.
func (s *Store) writeAcrossUpgrade(ctx context.Context, q machine.Request, body []byte) (machine.Answer, error) {
	answer, err := s.Write(ctx, q)
	if errors.Is(err, session.ErrReused) {
		return s.Write(ctx, InOldForm(q, body))
	}
	return answer, err
}

// InOldForm returns q as an older release would have logged it, with the record old.
//
// A session remembers a checksum of the logged bytes. So after an upgrade, the retry of such a request looks
// like another request with the same number, and gets session.ErrReused. Logging it again in the old
// encoding changes no key, because the number is used up: it gets the first answer, or the same error.
func InOldForm(q machine.Request, old []byte) machine.Request {
	q.Change = bytes.TrimPrefix(old, []byte(saved.Mark)) // a byte order mark was never logged
	return q
}
