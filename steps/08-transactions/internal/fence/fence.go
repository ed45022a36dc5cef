// Package fence uses fencing tokens to reject writes from a client that has lost its lock without knowing it.
//
// A lock is a key, and each new holder writes that key and so gets a higher version than the previous holder. That
// version is the fencing token. The holder sends it with each write, and a Guard in front of the store checks it.
//
// The course's last page explains the problem. Step 08 does not need this package: it is the subject of exercise 8.7.
package fence

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"zeyrho/steps/01-map/kv"
)

// ErrStale is wrapped by the error for a command whose sender has lost the lock. The command was not applied,
// and retrying with the same token will not help.
var ErrStale = errors.New("stale fencing token")

// Guard protects a store from clients that have lost a lock, by checking their fencing tokens. It is safe for
// concurrent use. The highest token seen so far is not persisted, so a new Guard accepts any token at first.
type Guard struct {
	store kv.Store

	mu      sync.Locker
	highest kv.Version
}

// New returns a guard for s. Every write to s must go through that one guard.
func New(s kv.Store) *Guard { return NewWith(s, new(sync.Mutex)) }

// NewWith is like New, but the guard uses mu as its mutex. A test can pass its own Locker to pause a call.
func NewWith(s kv.Store, mu sync.Locker) *Guard { return &Guard{store: s, mu: mu} }

// Do applies c on behalf of a lock holder. The parameter token is the holder's fencing token: the version of the
// write with which it took the lock. Do fails with ErrStale if the guard has already seen a higher token.
func (g *Guard) Do(ctx context.Context, token kv.Version, c kv.Command) (kv.Result, error) {
	if token == 0 {
		return kv.Result{}, fmt.Errorf("%w token: 0 is the version of a lock that nobody holds", kv.ErrInvalid)
	}
	return g.write(ctx, token, c)
}
