package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
)

// This file encodes a write as an HTTP request, and decodes the answer.

// methodOf returns the HTTP method for op. An unknown op is an error, because the server sees only the
// method, and would execute a different command if the client fell back on a default.
func methodOf(op kv.Op) (string, error) {
	switch op {
	case kv.OpPut:
		return http.MethodPut, nil
	case kv.OpDelete:
		return http.MethodDelete, nil
	}
	return "", fmt.Errorf("%w command: the client has no HTTP method for op %d", kv.ErrInvalid, op)
}

// request returns the HTTP request for w, with its session and sequence number in the Idempotency-Key header.
func (w *write) request() request {
	id := session.Identity{Session: w.client.session, Number: w.number}
	q := request{
		method: w.method,
		path:   keyPath(w.command.Key),
		header: http.Header{"Idempotency-Key": {id.String()}},
		body:   w.command.Value,
		sent:   &w.everSent,
	}
	if w.isChange() {
		return w.changeRequest(q)
	}
	if w.command.Op == kv.OpDelete {
		q.body = nil
	}
	switch c := w.command.If; {
	case c.Checked && c.Version == 0:
		q.header["If-None-Match"] = []string{"*"}
	case c.Checked:
		q.header["If-Match"] = []string{server.ETag(c.Version)}
	}
	return q
}

// decodeResult reports whether the response settles the write's outcome, so that no retry is needed.
// If the response holds a result, decodeResult sets w.result.
func (w *write) decodeResult(a answer) (done bool, err error) {
	switch {
	case a.status == http.StatusNoContent, a.status == http.StatusCreated: // ours sends 204, but HTTP also allows 201 for a new key
		return true, w.settleAsApplied(a)
	case a.problem.Code == server.CodeConflict && a.problem.Version != nil:
		w.result = kv.Result{Status: kv.Conflict, Version: *a.problem.Version}
		return true, nil
	case a.problem.Code == server.CodeNotFound && w.command.Op == kv.OpDelete:
		w.result = kv.Result{Status: kv.NotFound}
		return true, nil
	case a.problem.Code == server.CodeReused: // a different command has already used this write's sequence number
		return true, w.settleAsRefused(a)
	case w.isChange():
		return w.decodeChangeResult(a)
	}
	return false, nil
}

// settleAsApplied sets w.result from an answer which says that the command was applied.
func (w *write) settleAsApplied(a answer) error {
	v, err := a.version()
	if err != nil { // the write was applied, but the answer has no valid version, so report an unknown outcome
		w.mayHaveApplied = true
	}
	w.result = kv.Result{Status: kv.Done, Version: v}
	return err
}

// settleAsRefused records that the write did not happen, and returns the server's refusal as an error.
// Call it only if the refusal proves that no try of this write was applied, or ever will be.
func (w *write) settleAsRefused(a answer) error {
	w.mayHaveApplied = false
	return a.refusal()
}

// openSession asks the server for a new session.
func (c *Client) openSession(ctx context.Context) (session.ID, error) {
	a, err := c.try(ctx, request{method: http.MethodPost, path: "/sessions", limit: 1 << 10})
	switch {
	case err != nil:
		return "", again{err: fmt.Errorf("open a session: %w", err)}
	case a.status != http.StatusCreated:
		// If the server's error says "it may have happened", it refers to opening the session. The write itself
		// was never sent, so remove those words, which would mislead the caller.
		why := strings.TrimPrefix(a.problem.Detail, kv.ErrUnknown.Error()+": ")
		a.problem.Detail = "nothing was written, because no session could be opened: " + why
		return "", a.refusal()
	}
	var opened struct{ Session session.ID }
	if err := json.Unmarshal(a.body, &opened); err != nil || opened.Session == "" {
		return "", fmt.Errorf("open a session: unexpected response %.80q", a.body)
	}
	return opened.Session, nil
}
