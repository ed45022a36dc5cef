package wire

import (
	"bytes"
	"context"
	"errors"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/support/saved"
)

// This file is not part of the lesson. It serves the sessions that older logs and snapshots hold.

// OrAs returns a Write that also recognises the retry of a request that was logged as old, before an
// upgrade. A session remembers a checksum of the logged bytes, so in today's form the retry looks
// like another request under the same number. Asking again with old changes no key, because the
// number is used up: it gets the first answer, or is refused as well.
func (write Write) OrAs(old []byte) Write {
	return func(ctx context.Context, q machine.Request, t mvcc.Txn) (kv.Result, error) {
		r, err := write(ctx, q, t)
		if !errors.Is(err, session.ErrReused) {
			return r, err
		}
		q.Change = bytes.TrimPrefix(old, []byte(saved.Mark)) // a mark was never logged
		return write(ctx, q, t)
	}
}
