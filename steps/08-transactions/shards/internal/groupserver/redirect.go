//go:build !js

package groupserver

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/support/saved"
)

// CodeOther is the error code for a request whose keys belong to another group.
const CodeOther server.Code = "other-group"

// refuse returns the redirect or error for a request that needs keys of another group.
//
// Only a plain request for one key is redirected. Transactions and snapshot reads get an error, because their read
// timestamps are valid only in this group. A request that names a group also gets an error. Its client has chosen
// the group from a shard map, and needs to learn that the map is out of date.
func (s *Store) refuse(ctx context.Context, state rebalance.State, need mvcc.Txn) error {
	x := requestInfoOf(ctx)
	x.replyHeader.Del("Position") // remove this group's log position from the response, because it would mean nothing to the other group
	x.replyHeader.Del("At")

	share := state.ShardMap.Share(state.Group)
	key, _ := share.Outside(need)
	owner := state.ShardMap.Owner(key)

	byHand := x.group == ""
	switch {
	case byHand && x.forOneKey:
		return s.redirect(ctx, s.peers.AddressesOf(owner))
	case byHand && (share.Touches(need) || isPinned(ctx)):
		return fmt.Errorf("%w transaction: group %q has only some of its keys; each group takes its part at /part", kv.ErrInvalid, state.Group)
	default:
		return misdirected("group %q has %.80q, at %s; GET /layout shows the split points", owner.Name, key, s.peers.AddressesOf(owner).At)
	}
}

// redirect returns the response that sends a client to a live node of g. If no node is known to be alive, it
// uses g's first address, provided that checkUnverifiedAddress allows that.
func (s *Store) redirect(ctx context.Context, g rebalance.Group) error {
	at, elsewhere := g.At, strings.TrimRight(saved.List(g.At)[0], "/")
	if s.book != nil {
		s.book.EnterLogged(g.Name, g.At)
		if address := s.book.Living(ctx, g.Name); address != "" {
			elsewhere = "http://" + address
		} else if err := s.checkUnverifiedAddress(g, elsewhere); err != nil {
			return err
		}
	}
	if !addressbook.HasNode(saved.List(at), elsewhere) {
		at = elsewhere
	}

	p := server.NewProblem(http.StatusTemporaryRedirect, CodeOther, "this request is for group %q, at %s", g.Name, at)
	p.Elsewhere = elsewhere
	return p
}

// checkUnverifiedAddress returns an error if it is unsafe to redirect a client to the given address. The address is
// listed for group g, but no node there has answered our polls.
//
// The danger is that the address belongs to a different store. A redirected client sends no cluster name, so that
// store would not notice the mistake, and would serve the request. The address is unsafe in two cases:
//   - It is known to belong to another user or cluster.
//   - It is known only from the log. After a restore from a backup, the log still has the original store's addresses.
func (s *Store) checkUnverifiedAddress(g rebalance.Group, at string) error {
	if err := s.book.CheckUser(g.Name); err != nil {
		return misconfigured("this request is for group %q, but %v", g.Name, err)
	}
	if address, _ := addressbook.Address(at); s.book.Foreign(address) {
		return misconfigured("this request is for group %q, but the node at %s belongs to another cluster; correct the shard map file, or give all groups of one store the same -cluster", g.Name, at)
	}
	if !s.isConfigured(g.Name) {
		return unavailable("this request is for group %q, but it does not answer at %s", g.Name, g.At)
	}
	return nil
}

func misdirected(format string, args ...any) error {
	return server.NewProblem(http.StatusMisdirectedRequest, CodeOther, format, args...)
}
