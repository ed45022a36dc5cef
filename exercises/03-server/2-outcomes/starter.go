//go:build starter

package client

import "context"

// try sends the command once, in a session.
//
// EXERCISE 3.2: this version knows only yes and no. If it hears nothing and the tries run
// out, the caller is told that nothing has happened.
func (w *write) try(ctx context.Context) error {
	if err := w.identify(ctx); err != nil {
		return err
	}
	a, err := w.client.try(ctx, w.request())
	if err != nil {
		return again{err: err}
	}
	if done, err := w.decodeResult(a); done {
		return err
	}
	return a.refusal()
}
