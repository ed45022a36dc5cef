//go:build solution

package client

import (
	"context"
	"errors"

	"zeyrho/steps/03-server/server"
)

func (w *write) try(ctx context.Context) error {
	if err := w.identify(ctx); err != nil {
		return err
	}
	before := w.mayHaveApplied
	w.mayHaveApplied = true // until we know better
	a, err := w.client.try(ctx, w.request())
	if err != nil {
		w.mayHaveApplied = before || a.sends > 0
		return again{err: err}
	}
	if done, err := w.decodeResult(a); done {
		return err
	}
	forgotten := a.problem.Code == server.CodeForgotten
	if a.sends < 2 && (forgotten || !mayHaveHappened(a.problem.Code)) {
		w.mayHaveApplied = before // this try sent one copy, which was refused
	}
	if w.mayHaveApplied || !forgotten {
		return a.refusal()
	}
	w.client.session, w.number = "", 0
	return again{err: errors.New("no session lasts"), now: true}
}
