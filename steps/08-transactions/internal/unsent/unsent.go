// Package unsent marks the error of a request that never left this process.
//
// No duplicate of such a request can still arrive at a server. A duplicate of a request that was sent can,
// even if the response was an error. The mark is a method Unsent on the error, which both package client and
// Mark add.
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
