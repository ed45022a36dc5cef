package rig

import (
	"net/http"
	"time"

	"zeyrho/harness/history"
)

// The requests in this file go into the history like a worker's. But they are sent once, to one
// address, and a store that does not serve them has done nothing wrong.

// PutOnce sends one write, and reports whether it was acknowledged.
func (r *Run) PutOnce(patience time.Duration, addr, key, value string) bool {
	call := r.Rec.Client().Begin(history.Op{Kind: history.Put, Key: key, Value: value})
	a := r.Send(patience, Request{Method: http.MethodPut, Path: "/kv/" + key, Body: value}, addr)
	said := history.Answer{Outcome: history.Unknown, Error: a.String()}
	if a.OK() {
		said = AnswerOf(http.StatusNoContent, a.Header.Get("ETag"))
	}
	call.End(said)
	return said.Outcome == history.OK
}

// GetOnce sends one read, and reports whether it was served.
func (r *Run) GetOnce(patience time.Duration, addr, key string) bool {
	call := r.Rec.Client().Begin(history.Op{Kind: history.Get, Key: key})
	a := r.Send(patience, Request{Method: http.MethodGet, Path: "/kv/" + key}, addr)
	said := history.Answer{Outcome: history.Unknown, Error: a.String()}
	switch {
	case a.OK():
		said = AnswerOf(http.StatusNoContent, a.Header.Get("ETag"))
		if said.Outcome == history.OK {
			said.Value = a.Text
		}
	case a.Err == nil && a.StatusCode == http.StatusNotFound:
		said = history.Answer{Outcome: history.OK, Status: history.Absent}
	}
	call.End(said)
	return said.Outcome == history.OK
}
