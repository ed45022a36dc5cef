package partition_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/05-replication/node"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
)

// unstarted returns groups that begin at the given split points. No node is running yet, so their addresses
// refuse connections.
func unstarted(t *testing.T, splitPoints ...string) *served {
	s := &served{t: t}
	for i, from := range splitPoints {
		s.groups = append(s.groups, partition.Group{Name: fmt.Sprint("g", i), From: from, At: "http://" + memnet.Address()})
	}
	s.Client = s.dial(client.Config{}, "")
	return s
}

// listen makes the address of a group accept connections. Until a server uses the listener, requests get no answer.
func (s *served) listen(group int) net.Listener {
	return memnet.Listen(s.t, strings.TrimPrefix(s.groups[group].At, "http://"))
}

// start runs a one-node group, wired up as in the real program. If d is empty, the node creates a new cluster.
func (s *served) start(group int, d disk.Disk) (stop func()) {
	c := failover.Config{Self: 1}
	if files, _ := d.List(); len(files) == 0 {
		c.New = &machine.Settings{}
	}
	loop := node.NewLoop()
	n, err := shards.Open(c, loop, d)
	require.NoError(s.t, err)

	name, l := s.groups[group].Name, s.listen(group)
	plain := &api.Store{Loop: loop, ClientURL: func(node.ID) string { return "" }}
	s.latest = plain
	o := partition.Serve(wire.Serve(program.Opened{Store: plain, Wrap: plain.Wrap}), s.dial(client.Config{Timeout: time.Second}, ""), name)
	if s.copy {
		partition.MarkCopy(o, func() error { return nil })
	}
	book := newBook(s.groups)
	book.Identify(s.cluster, s.groups[group].At)
	o = book.Serve(o, n, name)
	front := server.New(o.Store, server.Config{Log: slog.New(slog.DiscardHandler), Wrap: o.Wrap, Changes: o.Changes})

	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- loop.Run(ctx, &n.Node, func(node.Message) {}) }()
	go func() { ended <- front.Run(ctx, l) }()
	stop = sync.OnceFunc(func() {
		closed := o.Close()
		cancel()
		require.NoError(s.t, errors.Join(closed, <-ended, <-ended, n.Close()))
	})
	s.t.Cleanup(stop)
	s.soon(group, "GET /layout/stored", 200)
	return stop
}

// soon repeats a request until it gets the status want, and returns the body.
func (s *served) soon(group int, what string, want int) (body string) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		var status int
		status, body, _ = s.ask(group, what, "")
		return status == want
	}, 20*time.Second, 10*time.Millisecond, "%s: want %d", what, want)
	return body
}

// Group g1 has taken "gina" from g0. Then g0 loses its disk, and the shard map file still assigns that key to g0.
func TestAFirstGroupThatHasLostItsDiskClaimsNoKeysThatHaveMoved(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, kept := unstarted(t, "", "m"), script.NewMemory()
		stopFirst, stopSecond := s.start(0, script.NewMemory()), s.start(1, kept)
		give(t, s, "gina")
		require.NoError(t, s.Move(t.Context(), partition.Group{Name: "g1", From: "c"}, func(rebalance.Move) {}))
		stopFirst()
		stopSecond()

		silent := s.listen(1)
		stopFirst = s.start(0, script.NewMemory())
		s.expect(0, "PUT /kv/gina", "0", 503)
		require.NoError(t, silent.Close())

		s.soon(0, "GET /layout", 200) // with g1 stopped, g0 creates a new store
		s.start(1, kept)
		require.Contains(t, s.soon(0, "GET /kv/gina", 500), "belongs to a different store")

		stopFirst() // follow the error's advice, and start g0 again
		s.start(0, script.NewMemory())
		s.soon(0, "PUT /kv/gina", 307)
		s.soon(1, "GET /kv/gina", 200) // g1 withdraws its own warning at its next comparison
		require.Equal(t, []int{100}, values(t, s, "gina"))
	})
}

func TestAGroupThatHasJoinedLaterTakesPartInTransactions(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := unstarted(t, "", "m", "t")
		all := s.groups
		s.groups = all[:2]
		s.start(0, script.NewMemory())
		s.start(1, script.NewMemory())
		s.Client = s.dial(client.Config{}, "")
		give(t, s, "alice", "gina", "zoe")

		s.groups = all
		s.start(2, script.NewMemory())
		const plan = `{"move": 1, "do": "plan", "group": "g2", "from": "f", "at": %q}`
		mistyped := unstarted(t, "").groups[0].At
		s.expect(0, "POST /move", fmt.Sprintf(plan, mistyped), 503)
		impatient := (&served{t: t, groups: all[:2]}).dial(client.Config{Timeout: time.Second}, "")
		require.ErrorContains(t, impatient.Move(t.Context(), partition.Group{Name: "g2", From: "f", At: mistyped}, nil), "must be running at")
		require.NoError(t, s.Move(t.Context(), partition.Group{Name: "g2", From: "f", At: all[2].At}, func(rebalance.Move) {}))

		// g2's key range lies between those of g0 and g1. Neither g2 nor g1 has refreshed its shard map since
		// g2 got its keys.
		require.Equal(t, 200, s.part(2, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"gina": "0"}}}`))
		require.Equal(t, 200, s.part(2, `{"id": "T", "do": "abort"}`))
		require.Equal(t, 200, s.part(1, `{"id": "U", "do": "prepare", "primary": "g2", "txn": {"put": {"zoe": "110"}}}`))
		require.Equal(t, 200, s.part(2, `{"id": "U", "do": "commit", "txn": {"put": {"gina": "90"}}}`))
		require.Equal(t, "110", s.soon(1, "GET /kv/zoe", 200))
	})
}

// The new group was started with a shard map file that lists only itself, so it has created a store of its own.
func TestNoKeysAreFrozenForAGroupOfAnotherStore(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := unstarted(t, "", "")
		alone := &served{t: t, groups: s.groups[1:]}
		s.groups = s.groups[:1]
		s.Client = s.dial(client.Config{Timeout: 2 * time.Second}, "")
		s.start(0, script.NewMemory())
		alone.start(0, script.NewMemory())
		give(t, s, "zoe")

		err := s.Move(t.Context(), partition.Group{Name: "g1", From: "m", At: alone.groups[0].At}, func(rebalance.Move) {})
		require.ErrorContains(t, err, "belongs to a different store")
		require.Equal(t, []int{100}, values(t, s, "zoe"))
	})
}
