package client

import (
	"context"
	"net/http"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
)

// Later steps add writes that are not commands, such as a transaction. Step 03 has none.

// Change posts body to path, for a kind of write that a later step adds, such as a transaction; see
// server.Change. If the server refuses, the error wraps a *server.Problem. If the request was never
// sent, the error wraps one that has a method Unsent().
func (c *Client) Change(ctx context.Context, path string, body []byte) (kv.Version, error) {
	r, err := c.write(ctx, write{client: c, method: http.MethodPost, path: path, command: kv.Command{Key: path, Value: body}})
	return r.Version, err
}

// isChange reports whether w comes from Change. Its body is then command.Value.
func (w *write) isChange() bool { return w.path != "" }

// changeRequest returns q, addressed to the change's own path.
func (w *write) changeRequest(q request) request {
	q.path, q.limit = w.path, maxPage // a refusal may name many keys
	return q
}

// decodeChangeResult is decodeResult for the answers that only a change gets.
func (w *write) decodeChangeResult(a answer) (done bool, err error) {
	switch {
	case a.status == http.StatusOK:
		return true, w.settleAsApplied(a)
	case a.problem.Code == server.CodeConflict: // the session has saved this conflict, so no other try can apply it
		return true, w.settleAsRefused(a)
	}
	return false, nil
}

// unsent is the error of a write that was never sent. Unlike after a refusal, no duplicate of it can
// still be in flight. Step 08's coordinator relies on that.
type unsent struct{ error }

func (u unsent) Unwrap() error { return u.error }
func (unsent) Unsent()         {}
