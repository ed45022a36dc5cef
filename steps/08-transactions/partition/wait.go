//go:build !js

package partition

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

const (
	// patience is how long a request waits for a promise before its server settles the promise.
	patience = 500 * time.Millisecond
	// maxWaiters is how many requests may wait for promises; any more are refused. That leaves half
	// of a server's places free (see -inflight), however long a home stays silent.
	maxWaiters = 128
)

// await waits until the promises in the way of need have ended.
func (s *Store) await(ctx context.Context, need mvcc.Txn) error {
	if err := s.addWaiter(); err != nil {
		return err
	}
	defer s.removeWaiter()

	open, err := s.openPromises(ctx)
	if err != nil {
		return err
	}
	return s.waitOrSettle(ctx, open.InTheWay(need))
}

// makeRoom returns nil if the promise p can be made. If too many are open, it first ends one of
// them: dead clients may have left promises on keys that nobody will ever ask for.
func (s *Store) makeRoom(ctx context.Context, p twophase.Part) error {
	budget := s.promiseBudget.Add(-1)
	if budget >= 0 {
		return nil
	}

	open, err := s.openPromises(ctx)
	if err != nil {
		return err
	}
	if len(open) < twophase.Most || open.Has(p.ID) {
		s.promiseBudget.Store(int64(twophase.Most - len(open) - 1))
		return nil
	}

	if err := s.addWaiter(); err != nil {
		return err
	}
	defer s.removeWaiter()

	victim := open[rand.N(len(open))]
	return s.waitOrSettle(ctx, twophase.Promises{victim})
}

// waitOrSettle waits until the promises in pending have ended. If that takes too long, it settles
// them.
func (s *Store) waitOrSettle(ctx context.Context, pending twophase.Promises) error {
	began := time.Now()
	pause := time.Millisecond
	for len(pending) > 0 && time.Since(began) < patience {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return fmt.Errorf("%.80q holds a key: %w", pending[0].ID, ctx.Err())
		}
		pause *= 2

		open, err := s.openPromises(ctx)
		if err != nil {
			return err
		}
		pending = slices.DeleteFunc(pending, func(p twophase.Part) bool { return !open.Has(p.ID) })
	}

	for _, p := range pending {
		if err := s.settle(ctx, p); err != nil {
			// %v, because another group's answer to us is not an answer to our client.
			return server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded,
				"%.80q holds a key, and only group %q knows its outcome: %v", p.ID, p.Home, err)
		}
	}
	return nil
}

// settle ends this group's promise p in the way that its home says.
func (s *Store) settle(ctx context.Context, p twophase.Part) error {
	home := s.all.groups.named(p.Home)
	if home < 0 || s.self < 0 {
		return errors.New("there is no such group")
	}
	return Settle(ctx, s.all.remotes[home], s.all.remotes[s.self], p.ID)
}

// addWaiter takes a place among the requests that wait, or returns an error if none is free.
func (s *Store) addWaiter() error {
	select {
	case s.waiters <- struct{}{}:
		return nil
	default:
		return server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "too many requests are already waiting for promised keys")
	}
}

func (s *Store) removeWaiter() { <-s.waiters }

// openPromises returns the promises that are open, as far as this node knows.
func (s *Store) openPromises(ctx context.Context) (twophase.Promises, error) {
	var open twophase.Promises
	shown, err := node.Ask(ctx, s.Loop, func(reply func(replication.Shown)) any {
		return replication.Read{
			Level: replication.Stale,
			Until: s.Loop.Now() + time.Second,
			Look:  func(m *machine.Machine) { open = slices.Clone(m.Map.(*twophase.Map).Open) },
			Reply: reply,
		}
	})
	if err == nil {
		err = shown.Err
	}
	if err != nil {
		// %v, because a failed read leaves no outcome in doubt.
		return nil, fmt.Errorf("%w: %v", kv.ErrOverloaded, err)
	}
	return open, nil
}
