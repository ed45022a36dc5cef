package session

import (
	"fmt"

	"zeyrho/steps/01-map/kv"
)

// Answer looks up a request, and changes nothing. The request is fresh (not yet executed) only if its session
// is known and its number is higher than the session's last. The caller must then apply it and call Record.
// Otherwise r and err are its answer, and a non-nil err wraps kv.ErrUnknown or ErrReused.
func (t *Table) Answer(id Identity) (r kv.Result, fresh bool, err error) {
	last, known := t.slots[id.Session]
	switch {
	case !known:
		return kv.Result{}, false, fmt.Errorf("request %s: %w", id, ErrForgotten)
	case id.Number > last.number:
		return kv.Result{}, true, nil
	case id.Number < last.number:
		return kv.Result{}, false, fmt.Errorf("request %s: %w", id, ErrSuperseded)
	}
	return last.savedAnswer(id)
}
