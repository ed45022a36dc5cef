//go:build !js

package groupserver

import (
	"context"
	"net/http"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/twophase/coordinator"
)

// endsManually reports whether p is a manual attempt to end a prepared transaction, for example with curl. Such a
// request is a commit, abort or forget that has no Idempotency-Key and contains no transaction of its own.
func endsManually(p twophase.Request) bool {
	return !p.Numbered && p.Txn == nil && p.Do != twophase.Release
}

// endManually writes a commit, abort or forget that a person sent by hand to the log. The parameter p is the request,
// and q is the same request encoded for the state machine. If the transaction is prepared in this group, endManually
// first asks the primary group for the outcome, and refuses a request that contradicts it.
//
// A real coordinator's requests have an Idempotency-Key, and skip this check. They are trusted, as in textbook
// two-phase commit, because asking the primary would cost another log entry. But a person who pastes requests might
// have overlooked the primary's answer.
func (s *Store) endManually(ctx context.Context, q machine.Request, p twophase.Request) (kv.Result, error) {
	if err := s.admit(ctx); err != nil {
		return kv.Result{}, err
	}

	for {
		var prepared twophase.Request
		err := s.View(ctx, func(m *machine.Machine) { prepared, _ = m.Map.(participant).Find(p.ID) })
		if err != nil {
			return kv.Result{}, err
		}
		if prepared.Do == twophase.Prepare {
			if err := s.checkOutcome(ctx, p, prepared); err != nil {
				return kv.Result{}, err
			}
			answer, err := s.Write(ctx, q)
			return answer.Result, err
		}

		// The transaction is not prepared here, so there is no primary to ask. But a prepare could still reach the log
		// before this entry does. So mark the entry as "unasked" (not checked with the primary). If the transaction is
		// prepared by then, the state machine skips the marked entry, and this loop starts again.
		answer, err := s.Write(ctx, machine.Request{Change: twophase.MarkUnasked(q.Change)})
		if err != nil || !twophase.WasDeferred(answer.Result) {
			return answer.Result, err
		}
	}
}

// checkOutcome asks the primary group for the outcome of a prepared transaction, and returns an error if the request p
// contradicts that outcome. Asking has a side effect: the primary aborts the transaction unless it has already committed.
func (s *Store) checkOutcome(ctx context.Context, p, prepared twophase.Request) error {
	primary, err := s.posterOf(ctx, prepared.Primary)
	var told outcome
	if err == nil {
		err = coordinator.Settle(ctx, primary, &told, p.ID)
	}
	if err != nil {
		return unavailable("only group %q knows the outcome of %.80q: %v", prepared.Primary, p.ID, err)
	}

	if told.committed == (p.Do == twophase.Commit) {
		return nil
	}
	_ = s.settle(ctx, prepared) // if this fails, the next request for a locked key tries again
	if told.committed {
		return tooLate("%.80q has committed at its primary, group %q", p.ID, prepared.Primary)
	}
	return tooLate("%.80q has not committed at its primary, group %q, and now never will", p.ID, prepared.Primary)
}

// outcome is a fake participant for coordinator.Settle. It applies nothing, and only records whether it was told to
// commit.
type outcome struct{ committed bool }

func (o *outcome) Post(_ context.Context, _ string, what any) (kv.Version, error) {
	o.committed = what.(twophase.Request).Do == twophase.Commit
	return 0, nil
}

// explainRefusal returns the error message for the two-phase commit request p, which the state machine has refused.
// The cause is an earlier request with the same transaction ID. explainRefusal reads the local state only to choose
// the wording, so it ignores errors from that read.
func (s *Store) explainRefusal(ctx context.Context, p twophase.Request) error {
	switch {
	case p.Do == twophase.Release:
		return tooLate("%.80q has no hold here, so its keys may have changed", p.ID)
	case p.Do == twophase.Abort:
		if pending, _ := s.stillPrepared(ctx, []string{p.ID}); len(pending) > 0 {
			return tooLate("%.80q is prepared; abort it at its primary", p.ID)
		}
		return tooLate("%.80q has committed", p.ID)
	case p.Txn != nil:
		if taken, _ := s.readLocally(ctx, func(m participant) bool { return m.MayCommit(p.ID) }); taken {
			const why = "%.80q is the ID of a transaction with other contents; choose a new ID"
			return server.NewProblem(http.StatusPreconditionFailed, server.CodeConflict, why, p.ID)
		}
	}
	return tooLate("%.80q was aborted", p.ID)
}

func tooLate(format string, args ...any) error {
	return server.NewProblem(http.StatusPreconditionFailed, server.CodeConflict, "too late: "+format, args...)
}
