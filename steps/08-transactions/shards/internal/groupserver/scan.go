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

// Scan implements kv.Store. It returns only the keys that this group owns. The response header Share gives the
// group's key range, so that the client can ask other groups for the rest.
//
// That fails if the shell or this node was started without -group: such a shell does not read the header, and
// such a node does not send it. The client would mistake a partial result for a complete one, so checkComplete
// refuses the scan.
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
			free(mvcc.Txn{}) // tell readWhenFree that this scan needs no keys, so that it returns without waiting for locks
		} else if free(twophase.Covered(r, found)) {
			page = found
			setShareHeader(ctx, state)
		}
	})
	if err != nil {
		return kv.Page{}, err
	}
	return page, incomplete
}

// expectsAllKeys reports whether r comes from a plain client.Client, which knows nothing of groups and so
// expects a scan to return all keys.
func expectsAllKeys(r *http.Request) bool {
	return r.UserAgent() == "zeyrho" && r.Header.Get(envelope.GroupHeader) == ""
}

// checkComplete returns an error if the client would mistake page for the complete result of scanning r,
// although another group may have some of the keys.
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
	case requestInfoOf(ctx).expectsAllKeys:
		return misdirected("group %q does not have all keys in this range: to scan all groups, start the shell of step 08 with -group %[1]s", state.Group)
	}
	return nil
}
