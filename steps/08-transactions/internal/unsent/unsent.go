// Package unsent answers: can a copy of a request that has failed still arrive?
//
// It can if the request was sent, even if the answer was a refusal. It cannot if the request has never
// left this process. Package client marks such an error with a method Unsent, and so does Mark.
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
