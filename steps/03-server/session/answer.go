package session

import (
	"fmt"

	"zeyrho/steps/01-map/kv"
)

// Answer checks whether a request is fresh (not yet executed), and changes nothing. A request is fresh if its session is
// known and its number is higher than the session's last. The caller must execute a fresh request and then call Record.
// For any other request, r and err are the answer to send. A non-nil err wraps kv.ErrUnknown or ErrReused.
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
