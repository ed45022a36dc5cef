//go:build !js

package partition

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/program"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/mvcc"
)

const (
	// addressesKey is the hidden key that holds, as JSON, the addresses that the map does not have.
	addressesKey = "\xff\xffaddresses"
	// watchEvery is how often a leader asks where all the nodes are.
	watchEvery = 250 * time.Millisecond
)

// keeper keeps the book of a node.
type keeper struct {
	book     *Book
	store    *Store
	node     *store.Node // may be touched only in a turn
	group    string
	recalled kv.Version // the version of addressesKey that the book has
}

// Serve makes b the book of node n, which belongs to group; o must come from the function Serve.
// The node answers GET /addresses and redirects to nodes that are alive. While it leads, it keeps
// asking the other nodes, and writes any new addresses to its log, where they survive a restart.
func (b *Book) Serve(o program.Opened, n *store.Node, group string) program.Opened {
	k := &keeper{book: b, store: o.Store.(*Store), node: n, group: group}
	k.store.book = b

	wrap := o.Wrap
	o.Wrap = func(inner http.Handler) http.Handler { return k.before(wrap(inner)) }

	ctx, stop := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() { k.watch(ctx) })
	closeNode := o.Close
	o.Close = func() error {
		stop()
		watching.Wait()
		if closeNode == nil {
			return nil
		}
		return closeNode()
	}
	return o
}

// before answers GET /addresses and leaves the rest to inner.
func (k *keeper) before(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet || r.URL.Path != "/addresses" {
			inner.ServeHTTP(w, r)
			return
		}

		ctx, cancel := context.WithTimeout(r.Context(), reportTimeout)
		defer cancel()
		answer, err := k.report(ctx)
		if err != nil {
			server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "%v", err).ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(answer)
	})
}

// report returns where the other members of this group are, and what the book says of other groups.
func (k *keeper) report(ctx context.Context) (report, error) {
	var members []node.ID
	leads, err := node.Ask(ctx, k.store.Loop, func(reply func(bool)) any {
		return func() {
			for _, m := range k.node.Members.All() {
				members = append(members, m.ID)
			}
			leads := k.node.Leads
			k.node.Out.Replies = append(k.node.Out.Replies, func() { reply(leads) })
		}
	})
	if err != nil {
		return report{}, err
	}

	state, _ := k.store.localState(ctx) // a node without a map has no layout

	r := report{Group: k.group, Leads: leads, At: k.book.known(), Layout: state.Layout.Number}
	r.At[k.group] = []string{}
	for _, id := range members {
		if address, err := Address(k.store.ClientURL(id)); err == nil { // no URL until the member has been heard
			r.At.add(k.group, address)
		}
	}
	return r, nil
}

// watch keeps the book and the log up to date until ctx ends.
func (k *keeper) watch(ctx context.Context) {
	for {
		round, cancel := context.WithTimeout(ctx, 2*reportTimeout)
		k.update(round)
		cancel()

		select {
		case <-time.After(watchEvery):
		case <-ctx.Done():
			return
		}
	}
}

// update is one round of watch. If anything fails, the next round tries again.
func (k *keeper) update(ctx context.Context) {
	var it kv.Item
	var leads bool
	shown, err := node.Ask(ctx, k.store.Loop, func(reply func(replication.Shown)) any {
		return replication.Read{
			Level: replication.Stale,
			Until: k.store.Loop.Now() + reportTimeout,
			Look:  func(m *machine.Machine) { it, leads = m.Get(addressesKey), k.node.Leads },
			Reply: reply,
		}
	})
	if err != nil || shown.Err != nil {
		return
	}

	var earlier addresses
	if it.Version != k.recalled && json.Unmarshal(it.Value, &earlier) == nil {
		k.book.recall(earlier)
	}
	k.recalled = it.Version
	if !leads {
		return
	}

	k.book.refresh(ctx)
	news := k.book.news()
	text, _ := json.Marshal(news) // strings cannot fail
	if (len(news) > 0 || it.Exists()) && !bytes.Equal(text, it.Value) {
		// The condition fails if this node has not applied the latest addresses yet.
		t := mvcc.Txn{If: map[string]kv.Version{addressesKey: it.Version}, Put: map[string]mvcc.Value{addressesKey: text}}
		_, _ = k.store.Write(ctx, machine.Request{Change: t.Record()})
	}
}
