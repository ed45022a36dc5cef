package fence_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/05-replication/node"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/store"
)

// start runs step 08's store, with a single node, until the test ends.
func start(t *testing.T) kv.Store {
	d, err := disk.OpenDir(t.TempDir())
	require.NoError(t, err)
	loop := node.NewLoop()
	n, err := store.Open(failover.Config{Self: 1, New: &machine.Settings{}}, loop, d)
	require.NoError(t, err)

	ended := make(chan error, 1)
	go func() {
		err := loop.Run(t.Context(), &n.Node, func(node.Message) {})
		ended <- errors.Join(err, n.Close())
	}()
	t.Cleanup(func() { assert.NoError(t, <-ended) })
	return &api.Store{Loop: loop, ClientURL: func(node.ID) string { return "" }}
}

func TestAPausedHolderOfARealLockCannotSpoilThePoster(t *testing.T) {
	locks := start(t)
	do := func(c kv.Command) kv.Version {
		r, err := locks.Do(t.Context(), c)
		require.NoError(t, err)
		require.Equal(t, kv.Done, r.Status)
		return r.Version
	}
	p := newPoster()

	alice := do(put("lock", "Alice").IfAbsent())
	p.send(t, alice, put("hero", "Antony"), "done", "Alice holds the lock in step 08's store.")

	// Alice is paused.
	bob := do(put("lock", "Bob").IfVersion(alice))
	p.send(t, bob, put("hero", "Romeo"), "done", "Alice is paused, and Bob has taken the lock over.")
	p.send(t, alice, put("heroine", "Cleopatra"), stale, "Alice was paused, and Bob took the lock over. Now the poster says Romeo and Cleopatra.")
	p.send(t, bob, put("heroine", "Juliet"), "done", "Bob still holds the lock.")

	do(kv.Delete("lock").IfVersion(bob))
	alice = do(put("lock", "Alice").IfAbsent())
	p.send(t, alice, put("hero", "Antony"), "done", "Bob has given the lock back, and Alice has taken it again, with a new token.")
	p.send(t, bob, put("heroine", "Juliet"), stale, "This is a late copy of Bob's write, and Alice holds the lock again.")
}
