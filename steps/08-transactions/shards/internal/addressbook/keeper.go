//go:build !js

package addressbook

import (
	"context"
	"net/http"
	"sync"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/support/program"
)

// A client's book only asks. A node's book also has a keeper, which answers those who ask (report.go)
// and brings the book up to date in rounds.

// roundEvery is the pause between two rounds.
const roundEvery = 250 * time.Millisecond

// Host is the node that keeps a book.
type Host struct {
	Group string
	Node  *store.Node // may be touched only in a turn
	Store *api.Store

	// State returns the group's state, as far as the node knows.
	State func(context.Context) rebalance.State
	// Compare is called once in every round. If the node leads, it must call Book.States: that asks
	// all the other nodes, and the book learns their addresses from the answers.
	Compare func(ctx context.Context, leads bool)
}

// keeper keeps the book of a node.
type keeper struct {
	Host
	book     *Book
	recalled kv.Version // the version of addressesKey that the book has seen
}

// Serve gives b a keeper, until o is closed. The node then answers GET /addresses and refuses requests
// for another cluster or user.
func (b *Book) Serve(o program.Opened, h Host) program.Opened {
	k := &keeper{Host: h, book: b}
	stopRounds := k.startRounds()

	kept := o
	kept.Wrap = func(inner http.Handler) http.Handler { return b.Guard(k.serveReport(o.Wrap(inner))) }
	kept.Close = func() error {
		stopRounds()
		if o.Close == nil {
			return nil
		}
		return o.Close()
	}
	return kept
}

// startRounds runs one round after another in the background. stop returns when the last has ended.
func (k *keeper) startRounds() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for {
			k.round(ctx)
			select {
			case <-time.After(roundEvery):
			case <-ctx.Done():
				return
			}
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// round loads the logged addresses into the book. A leader then asks the other nodes, and
// logs any changes (remember.go). If anything fails, the next round tries again.
func (k *keeper) round(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*reportTimeout)
	defer cancel()

	own, err := k.report(ctx)
	if err != nil {
		return
	}
	logged, err := k.recall(ctx)
	hasReadLog := err == nil

	k.book.IdentifyStore(own.State)
	k.book.introduceAs(own)
	k.Compare(ctx, own.Leads)

	if own.Leads && hasReadLog {
		k.remember(ctx, logged, own.members())
	}
}
