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

// CodeOther is the code for a request whose keys belong to another group.
const CodeOther server.Code = "other-group"

// refuse returns the answer to a request that needs keys of another group.
//
// Only a request for one key is redirected: a read timestamp means something else in another
// group. A request that names its group is not redirected either. Its client has a shard map, and must
// learn that it is out of date.
func (s *Store) refuse(ctx context.Context, state rebalance.State, need mvcc.Txn) error {
	x := exchangeOf(ctx)
	x.replyHeader.Del("Position") // it would mean nothing to the other group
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

// redirect returns the answer that sends a client to a node of g that is alive. If none is known to
// be, it names the first, unless that may belong to another cluster.
func (s *Store) redirect(ctx context.Context, g rebalance.Group) error {
	at, elsewhere := g.At, strings.TrimRight(saved.List(g.At)[0], "/")
	if s.book != nil {
		s.book.EnterLogged(g.Name, g.At)
		if address := s.book.Living(ctx, g.Name); address != "" {
			elsewhere = "http://" + address
		} else if err := s.checkSilent(g, elsewhere); err != nil {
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

// checkSilent returns an error unless a client may be sent to at, a node of g that has not answered. Such a
// client names no cluster, and in a restored store, an address from the log may be the original's.
func (s *Store) checkSilent(g rebalance.Group, at string) error {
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
