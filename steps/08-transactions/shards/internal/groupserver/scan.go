//go:build !js

package groupserver

import (
	"context"
	"net/http"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/internal/spans"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// Scan implements kv.Store. It returns this group's share of the range, and the header Share says
// which keys those are. That would mislead if a program was started without -group: such a shell
// doesn't read the header, and such a node doesn't send it. So checkComplete refuses their scans.
func (s *Store) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}

	var page kv.Page
	var incomplete error
	err := s.readWhenFree(ctx, func(v mvcc.View, free func(mvcc.Txn) bool) {
		state := rebalance.In(v)
		found := twophase.Scan(v, r)
		incomplete = s.checkComplete(ctx, state, r, found)
		if incomplete != nil {
			free(mvcc.Txn{}) // a refusal needs no keys
		} else if free(twophase.Covered(r, found)) {
			page = found
			tellShare(ctx, state)
		}
	})
	if err != nil {
		return kv.Page{}, err
	}
	return page, incomplete
}

// expectsAllKeys reports whether r comes from package client, and that knows nothing of groups.
func expectsAllKeys(r *http.Request) bool {
	return r.UserAgent() == "zeyrho" && r.Header.Get(envelope.GroupHeader) == ""
}

// checkComplete returns an error if the client would take page for all keys in r, although another
// group may have some of them.
func (s *Store) checkComplete(ctx context.Context, state rebalance.State, r kv.Range, page kv.Page) error {
	if !state.Joined() {
		return nil
	}

	share := state.ShardMap.Share(state.Group)
	keys := spans.OfPage(r, page)
	hasAllKeys := keys.Clip(share.From, share.To) == keys
	switch {
	case hasAllKeys:
		return nil
	case s.name == "":
		return misdirected("group %q does not have all keys in this range, and this node can't say which: start it with -group %[1]s", state.Group)
	case exchangeOf(ctx).expectsAllKeys:
		return misdirected("group %q does not have all keys in this range: to scan all groups, start the shell of step 08 with -group %[1]s", state.Group)
	}
	return nil
}
