package curl

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/history"
)

// Record sends the plain put or get that op describes, once, and records it like a worker's operation. A
// store that does not serve it has done nothing wrong: the outcome is then unknown.
func (c *Client) Record(ctx context.Context, rec *history.Recorder, limit time.Duration, op history.Op, addr string) history.Op {
	q := Request{Method: http.MethodGet, Path: "/kv/" + op.Key}
	if op.Kind == history.Put {
		q.Method, q.Body = http.MethodPut, op.Value
	}
	call := rec.Client().Begin(op)
	a := c.SendWithin(ctx, limit, q, addr)

	said := history.Answer{Outcome: history.Unknown, Error: a.String()}
	switch isGet := op.Kind == history.Get; {
	case a.OK():
		said = AnswerOf(http.StatusNoContent, a.Header.Get("ETag"))
		if isGet && said.Outcome == history.OK {
			said.Value = a.Text
		}
	case isGet && a.Err == nil && a.StatusCode == http.StatusNotFound:
		said = history.Answer{Outcome: history.OK, Status: history.Absent}
	}
	return call.End(said)
}

// AnswerOf translates the response to a put into an answer for the history.
func AnswerOf(status int, etag string) history.Answer {
	version, err := strconv.ParseUint(strings.Trim(etag, `"`), 10, 64)
	switch {
	case status == http.StatusNoContent && err == nil:
		return history.Answer{Outcome: history.OK, Status: history.Done, Version: version}
	case status >= 300:
		return history.Answer{Outcome: history.Fail, Error: http.StatusText(status)}
	}
	return history.Answer{Outcome: history.Unknown, Error: "no answer"}
}
