// Package unsent marks the error of a request that never left this process.
//
// No duplicate of such a request can still arrive at a server. One that was sent can, even if the response
// was an error. Package client marks the first kind with a method Unsent, and so does Mark.
package unsent

import "errors"

type marked interface {
	error
	Unsent()
}

// Is reports whether err is the error of a request that was never sent.
func Is(err error) bool {
	_, found := errors.AsType[marked](err)
	return found
}

// Mark returns err as the error of a request that was never sent.
func Mark(err error) error { return mark{err} }

type mark struct{ error }

func (m mark) Unwrap() error { return m.error }
func (mark) Unsent()         {}
