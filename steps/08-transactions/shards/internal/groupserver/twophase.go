//go:build !js

package groupserver

import (
	"context"
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/wire"
)

// serveTwoPhase handles POST /part, a request of two-phase commit. It has the signature of a server.Change handler.
func (s *Store) serveTwoPhase(ctx context.Context, id session.Identity, body []byte) (kv.Version, error) {
	p, err := twophase.Parse(body)
	if err != nil {
		return 0, wire.ParseProblem(err)
	}
	p.Numbered = id != session.Identity{}

	if p.Do == twophase.Prepare {
		if err := s.checkPrimary(ctx, p); err != nil {
			return 0, err
		}
	}
	if takesLocks := p.Do == twophase.Prepare || p.Do == twophase.Hold; takesLocks {
		if err := s.awaitQueue(ctx, p); err != nil {
			return 0, err
		}
		if err := s.limitPrepared(ctx, p); err != nil {
			return 0, err
		}
	}

	share := p.Share()
	if err := s.CheckReached(ctx, share.At); err != nil {
		return 0, err
	}

	q := machine.Request{Identity: id, Change: p.Record()}
	r, err := s.logRequest(ctx, q, p)
	if errors.Is(err, session.ErrReused) {
		r, err = s.logRequest(ctx, wire.InOldForm(q, twophase.OldRecord(body)), p)
	}
	if err != nil || r.Status != kv.Conflict {
		return r.Version, err
	}

	// A conflict has two possible causes, with different error messages. If a condition on the keys failed, r.Version
	// is 0. If the request contradicts an existing transaction record, r.Version is that record's version.
	if lostToRecord := r.Version > 0 || p.Do == twophase.Release; lostToRecord {
		return r.Version, s.explainRefusal(ctx, p)
	}
	return r.Version, s.ExplainConflict(ctx, share)
}

// logRequest appends the two-phase commit request p to the log, and returns the result of applying it. The
// parameter q is p, encoded for the state machine.
func (s *Store) logRequest(ctx context.Context, q machine.Request, p twophase.Request) (kv.Result, error) {
	if endsManually(p) {
		return s.endManually(ctx, q, p)
	}
	if err := s.admit(ctx); err != nil {
		return kv.Result{}, err
	}

	write := func() (kv.Result, error) {
		answer, err := s.Write(ctx, q)
		return answer.Result, err
	}
	return s.writeWhenFree(ctx, write, p.Share)
}

// checkPrimary validates the prepare request p. The request names a primary, the group that decides whether the
// transaction commits. The primary must come before this group in key order. Otherwise two groups could be each
// other's primary, and neither would decide.
func (s *Store) checkPrimary(ctx context.Context, p twophase.Request) error {
	v, err := s.viewWith(ctx, p.Primary)
	if err != nil {
		return err
	}

	primary := v.indexOf(p.Primary)
	comesBefore := primary >= 0 && primary < v.indexOf(s.name)
	if !comesBefore {
		return fmt.Errorf("%w part: its primary must be a group whose keys come before these, and %.80q is not", kv.ErrInvalid, p.Primary)
	}
	return nil
}
