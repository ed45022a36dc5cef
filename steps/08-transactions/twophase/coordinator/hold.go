package coordinator

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/twophase"
)

// WhileHeld calls look while each group keeps the keys of its share unchanged. If it
// returns nil, they were unchanged from before look until after it. If a group has aborted its hold, the
// error is a *mvcc.Conflict. The groups must be in the order of their keys.
//
// The first group of a reader needs no hold. To read a and b: hold b, read both, release b. One
// request shows a at one instant, and b was held at that instant, so the two answers fit together.
func WhileHeld(ctx context.Context, groups []Participant, look func() error) error {
	id := rand.Text()

	for i, group := range slices.Backward(groups) { // the order of a commit, so that nobody waits in a circle
		_, err := group.Post(ctx, "/part", twophase.Request{ID: id, Do: twophase.Hold, Txn: &group.Txn})
		if errors.Is(err, kv.ErrUnknown) {
			end(ctx, id, twophase.Abort, groups[i:]...) // this group may hold its keys, too
			return unconfirmed(err)
		}
		if err != nil {
			end(ctx, id, twophase.Abort, groups[i+1:]...)
			return err
		}
	}

	firstErr := look()
	for _, group := range groups {
		_, err := group.Post(ctx, "/part", twophase.Request{ID: id, Do: twophase.Release})
		if firstErr == nil {
			firstErr = err
		}
	}
	return unconfirmed(firstErr)
}

// unconfirmed returns err without any doubt about an outcome. A reader has changed nothing.
func unconfirmed(err error) error {
	if errors.Is(err, kv.ErrUnknown) {
		return errors.New("a group did not answer, so the reads could not be validated")
	}
	return err
}
