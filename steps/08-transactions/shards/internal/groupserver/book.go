//go:build !js

package groupserver

import (
	"context"

	"zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/support/program"
)

// ServeBook attaches the address book to node n, which belongs to the named group. The parameter o must be a result of
// Serve. From then on, the node checks in the background whether its group has missed a move of keys between groups.
// It calls the function warn once for each new warning.
func ServeBook(o program.Opened, book *addressbook.Book, n *store.Node, group string, warn func(string)) program.Opened {
	s := o.Store.(*Store)
	s.book = book

	state := func(ctx context.Context) rebalance.State {
		state, _ := s.localState(ctx) // ignore the error: the state is then empty, like that of a node without data
		return state
	}
	logged := ""
	compare := func(ctx context.Context, leads bool) {
		if leads || !s.compared.Load() {
			_ = s.compare(ctx) // if this fails, the background loop tries again
		}
		waiting := s.tryToEndWait(ctx, leads)

		own := state(ctx)
		warning := own.Warning()
		if warning == "" && own.Waiting && waiting != nil {
			warning = waiting.Error()
		}
		if warning != "" && warning != logged {
			warn(warning)
			logged = warning
		}
	}
	return book.Serve(o, addressbook.Host{Group: group, Node: n, Store: s.Store.Store, State: state, Compare: compare})
}
