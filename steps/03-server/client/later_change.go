package client

import (
	"context"
	"net/http"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
)

// Later steps add writes that are not commands, such as a transaction. Step 03 has none.

// Change sends a POST with the given path and body. It is for writes that later steps add, such as a
// transaction; see server.Change. If the server refuses, the error wraps a *server.Problem. If the
// request was never sent, the error wraps another error that has the method Unsent().
func (c *Client) Change(ctx context.Context, path string, body []byte) (kv.Version, error) {
	r, err := c.write(ctx, write{client: c, method: http.MethodPost, path: path, command: kv.Command{Key: path, Value: body}})
	return r.Version, err
}

// isChange reports whether Client.Change created w. If so, w.command.Value holds the request's body.
func (w *write) isChange() bool { return w.path != "" }

// changeRequest returns q with the path that was given to Client.Change, and a higher size limit for the response.
func (w *write) changeRequest(q request) request {
	q.path, q.limit = w.path, maxPage // a refusal may list many conflicting keys, so it can be large
	return q
}

// decodeChangeResult is like decodeResult, for the responses that only a write from Client.Change gets.
func (w *write) decodeChangeResult(a answer) (done bool, err error) {
	switch {
	case a.status == http.StatusOK:
		return true, w.settleAsApplied(a)
	case a.problem.Code == server.CodeConflict: // the server saves this refusal and repeats it for every duplicate, so the write can never be applied
		return true, w.settleAsRefused(a)
	}
	return false, nil
}

// unsent is the error for a write that was never sent. It guarantees that no duplicate of the write is in flight, and
// step 08's coordinator relies on that. An error from the server gives no such guarantee: an earlier try of the
// same write could still arrive.
type unsent struct{ error }

func (u unsent) Unwrap() error { return u.error }
func (unsent) Unsent()         {}
