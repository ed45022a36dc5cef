package coordinator

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/twophase"
)

// WhileHeld takes a hold (a read lock) on each group's keys, calls the function read, and releases the holds. If
// WhileHeld returns nil, those keys did not change during that call. If a group has aborted its hold, the error is
// a *mvcc.Conflict. The groups must be in the order of their keys.
//
// One group needs no hold, provided that the function read starts with that group. To read groups A and B: lock B,
// read A, read B, unlock B. A single request reads A at one instant. B's keys stay unchanged from before that
// instant until they are read, so the two answers are consistent.
func WhileHeld(ctx context.Context, groups []Participant, read func() error) error {
	id := rand.Text()

	for i, group := range slices.Backward(groups) { // the same lock order as in Commit, which prevents deadlock
		_, err := group.Post(ctx, "/part", twophase.Request{ID: id, Do: twophase.Hold, Txn: &group.Txn})
		if errors.Is(err, kv.ErrUnknown) {
			end(ctx, id, twophase.Abort, groups[i:]...) // this group may have taken the hold without answering, so abort there too
			return asDefiniteFailure(err)
		}
		if err != nil {
			end(ctx, id, twophase.Abort, groups[i+1:]...)
			return err
		}
	}

	firstErr := read()
	for _, group := range groups {
		_, err := group.Post(ctx, "/part", twophase.Request{ID: id, Do: twophase.Release})
		if firstErr == nil {
			firstErr = err
		}
	}
	return asDefiniteFailure(firstErr)
}

// asDefiniteFailure replaces an error that means "may have happened" (kv.ErrUnknown) with a plain failure. A
// read-only transaction changes nothing, so its caller need not worry about the outcome.
func asDefiniteFailure(err error) error {
	if errors.Is(err, kv.ErrUnknown) {
		return errors.New("a group did not answer, so the reads could not be validated")
	}
	return err
}
