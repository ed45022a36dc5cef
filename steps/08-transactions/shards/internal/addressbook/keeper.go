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

// A client's Book only polls the nodes. A node's Book also has a keeper, which answers other books' polls (report.go)
// and refreshes the book in a background loop. One iteration of that loop is called a round.

// roundEvery is the pause between two rounds of the background refresh.
const roundEvery = 250 * time.Millisecond

// Host gives a Book access to the node that owns it.
type Host struct {
	Group string
	Node  *store.Node // may be used only on the node's event loop
	Store *api.Store

	// State returns the group's sharding state, as far as the node knows.
	State func(context.Context) rebalance.State
	// Compare checks this group's sharding state against the other groups' states. It is called once in every
	// round of the background refresh. On a leader, Compare must call Book.States: that method polls the other
	// nodes, and the book relies on this poll to learn their addresses.
	Compare func(ctx context.Context, leads bool)
}

// keeper refreshes a node's Book in the background, and answers GET /addresses.
type keeper struct {
	Host
	book          *Book
	loadedVersion kv.Version // the version of the saved address list that was last loaded into the book
}

// Serve attaches b to the node that h describes. The node then answers GET /addresses, and refuses requests that
// are meant for another cluster or user. Serve also refreshes b in the background, until the returned server is
// closed.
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

// startRounds starts the goroutine that refreshes the address book periodically. The returned function stops the
// goroutine, and waits for it.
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

// round refreshes the address book once. It loads the addresses that are saved in the group's log. A leader then
// polls the other nodes, and saves any changed addresses (remember.go). If anything fails, the next call tries again.
func (k *keeper) round(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*reportTimeout)
	defer cancel()

	own, err := k.report(ctx)
	if err != nil {
		return
	}
	logged, err := k.loadAddresses(ctx)
	hasReadLog := err == nil

	k.book.IdentifyStore(own.State)
	k.book.setIntroduction(own)
	k.Compare(ctx, own.Leads)

	if own.Leads && hasReadLog {
		k.saveAddresses(ctx, logged, own.members())
	}
}
