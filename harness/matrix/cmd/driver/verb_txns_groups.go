//go:build !early

package main

import (
	"context"
	"math/rand/v2"
	"time"

	"zeyrho/harness/matrix/inproc/txns"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/08-transactions/wire"
)

// groups presents several groups as one store. Its user may die in the middle of any transaction: it
// never hears the answer to its last request and sends nothing after it.
type groups struct {
	*partition.Client
	left     int        // how many requests for parts of transactions the user has left
	lifespan func() int // draws that number
}

// dialGroups returns a client of the groups in a map of shards.
func dialGroups(file string, patience time.Duration, rng *rand.Rand, mortal bool) (txns.Store, error) {
	all, err := partition.ReadGroups(file)
	if err != nil {
		return nil, err
	}
	user := &groups{lifespan: func() int { return -1 }} // it never gets to 0
	if mortal {
		user.lifespan = func() int { return 1 + rng.IntN(16) }
	}
	user.Client, err = partition.NewClient(all, func(g partition.Group) (partition.Remote, error) {
		s, err := dialTxn(g.At, client.Config{TryTimeout: patience / 2, Timeout: patience})
		return crashingClient{s, user}, err
	})
	return user, err
}

// ReadSnapshot implements txn.Store. Here a transaction begins, and with it a new countdown.
func (g *groups) ReadSnapshot() txn.ReadSnapshot {
	g.left = g.lifespan()
	return g.Client.ReadSnapshot()
}

// Scan implements kv.Store. It shows all groups as they were at one time.
func (g *groups) Scan(ctx context.Context, r kv.Range) (p kv.Page, err error) {
	_, err = txn.Run(ctx, g, txn.Serializable, func(tx kv.Store) error {
		p, err = tx.Scan(ctx, r)
		return err
	})
	return p, err
}

// crashingClient is how a client reaches a group while it lives.
type crashingClient struct {
	wire.Client
	user *groups
}

// Post implements coordinator.Poster.
func (c crashingClient) Post(ctx context.Context, path string, what any) (v kv.Version, err error) {
	if c.user.left != 0 {
		v, err = c.Client.Post(ctx, path, what)
		c.user.left--
	}
	if c.user.left == 0 {
		return 0, kv.ErrUnknown
	}
	return v, err
}
