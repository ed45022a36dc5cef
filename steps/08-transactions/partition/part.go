//go:build !js

package partition

import (
	"context"
	"fmt"
	"net/http"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/saved"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/wire"
)

// servePart carries out a part of a transaction across several groups. It is a server.Change.
func (s *Store) servePart(ctx context.Context, id session.Identity, body []byte) (kv.Version, error) {
	body, err := saved.Unmarked(body)
	if err != nil {
		return 0, fmt.Errorf("%w part: %w", kv.ErrInvalid, err)
	}
	p, err := twophase.Read(body)
	if err != nil {
		return 0, wire.Refusal(err)
	}

	if p.Do == twophase.Promise {
		if err := s.checkHome(p); err != nil {
			return 0, err
		}
		if err := s.makeRoom(ctx, p); err != nil {
			return 0, err
		}
	}

	write := func(ctx context.Context, q machine.Request, need mvcc.Txn) (kv.Result, error) {
		r, err := s.writeWhenFree(ctx, q, need)
		if err != nil {
			return r, err
		}

		// A conflict of keys has no version. A conflict with a note has the note's.
		lostToNote := r.Status == kv.Conflict && r.Version > 0
		if lostToNote {
			return r, tooLate(p)
		}
		return r, nil
	}
	q := machine.Request{Identity: id, Change: twophase.Record(body)}
	return s.Submit(ctx, q, *p.Txn, write)
}

// checkHome returns an error unless the home of the promise p comes before this group. If two
// groups were each other's home, neither would decide.
func (s *Store) checkHome(p twophase.Part) error {
	home := s.all.groups.named(p.Home)
	comesBefore := home >= 0 && home < s.self
	if !comesBefore {
		return fmt.Errorf("%w part: its home must be a group whose keys come before these, and %.80q is not", kv.ErrInvalid, p.Home)
	}
	return nil
}

// tooLate returns the answer to p if another request about its transaction has arrived first.
func tooLate(p twophase.Part) error {
	var why string
	switch p.Do {
	case twophase.Promise:
		why = "has ended"
	case twophase.Decide:
		why = "was cancelled"
	case twophase.Cancel:
		why = "has happened"
	}
	return server.NewProblem(http.StatusPreconditionFailed, server.CodeConflict, "too late: %.80q %s", p.ID, why)
}
