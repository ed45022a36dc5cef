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
	if t.slots[id.Session] == nil {
		return kv.Result{}, false, fmt.Errorf("request %s: %w", id, ErrForgotten)
	}
	return kv.Result{}, true, nil
}

// Record keeps the result of a fresh request; the zero Result means that nobody knows the
// outcome. If the request is no longer fresh, because its session was forgotten while it
// was being applied, Record does nothing.
//
// This version keeps nothing. It only notes that the session was active.
func (t *Table) Record(id Identity, r kv.Result) {
	if at := t.slots[id.Session]; at != nil {
		t.order.MoveToBack(at)
	}
}
