// Package unsent marks an error to show that the failed request was never sent to a server.
//
// A request that was never sent certainly has no effect. A request that was sent can take effect even after an
// error response, because a duplicate might still reach a server. An error counts as marked if it has the method
// Unsent. Package client returns such errors, and so does the function Mark.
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

// Mark wraps err to show that its request was never sent.
func Mark(err error) error { return mark{err} }

type mark struct{ error }

func (m mark) Unwrap() error { return m.error }
func (mark) Unsent()         {}
