package partition

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// whileHeld calls look while the keys of parts[i] stay unchanged in each group i of groups. If it
// returns nil, they were unchanged from before look until after it. If a group has aborted its hold, the
// error is a *mvcc.Conflict.
//
// The first group of a reader needs no hold. To read a and b: hold b, read both, release b. One
// request shows a at one instant, and b was held at that instant, so the two answers fit together.
func (v *view) whileHeld(ctx context.Context, parts []mvcc.Txn, groups []int, look func() error) error {
	id := rand.Text()

	for n, i := range slices.Backward(groups) { // the order of a commit, so that nobody waits in a circle
		_, err := v.remotes[i].Post(ctx, "/part", twophase.Part{ID: id, Do: twophase.Hold, Txn: &parts[i]})
		if errors.Is(err, kv.ErrUnknown) {
			v.end(ctx, id, twophase.Abort, groups[n:]...) // this group may hold its keys, too
			return unconfirmed(err)
		}
		if err != nil {
			v.end(ctx, id, twophase.Abort, groups[n+1:]...)
			return err
		}
	}

	firstErr := look()
	for _, i := range groups {
		_, err := v.remotes[i].Post(ctx, "/part", twophase.Part{ID: id, Do: twophase.Release})
		if firstErr == nil {
			firstErr = err
		}
	}
	return unconfirmed(firstErr)
}

// unconfirmed returns err without any doubt about an outcome. A reader has changed nothing.
func unconfirmed(err error) error {
	if errors.Is(err, kv.ErrUnknown) {
		return errors.New("a group did not answer, so what was read could not be confirmed")
	}
	return err
}

// confirm commits a transaction that has read in several groups and writes nothing. It checks that
// everything it read was true at one instant.
func (v *view) confirm(ctx context.Context, parts []mvcc.Txn, participants []int) (kv.Version, error) {
	var version kv.Version
	err := v.whileHeld(ctx, parts, participants[1:], func() (err error) {
		for _, i := range slices.Backward(participants) {
			version, err = v.remotes[i].Moment().Commit(ctx, parts[i])
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	return version, nil
}
