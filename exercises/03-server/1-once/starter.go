//go:build starter

package session

import (
	"fmt"

	"zeyrho/steps/01-map/kv"
)

// Answer looks up a request. If it is fresh, the caller must apply it and then call Record.
// Otherwise r and err are its answer, and a non-nil err wraps kv.ErrUnknown or ErrReused.
//
// EXERCISE 3.1: this version checks who is asking, but takes every request for a new one.
func (t *Table) Answer(id Identity) (r kv.Result, fresh bool, err error) {
	if _, known := t.slots[id.Session]; !known {
		return kv.Result{}, false, fmt.Errorf("request %s: %w", id, ErrForgotten)
	}
	return kv.Result{}, true, nil
}

// Record saves the result of a fresh request; the zero Result means that the outcome is unknown.
// It does nothing if the request is no longer fresh, as when its session was evicted while the
// request was in flight.
//
// This version keeps nothing. It only notes that the session was active.
func (t *Table) Record(id Identity, r kv.Result) {
	if last, known := t.slots[id.Session]; known {
		t.markUsed(last)
	}
}
