//go:build !js

package groupserver

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"zeyrho/steps/03-server/server"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/wire"
)

// exchange is what a request says about groups, and the place for what its answer says.
type exchange struct {
	group          string // the group that it is meant for; "" if it does not say
	forOneKey      bool   // whether it is a plain read or write of one key
	expectsAllKeys bool   // see checkComplete
	replyHeader    http.Header
	sayWaiting     func(why string) // see envelope.WaitingHeader
}

type exchangeKey struct{}

func exchangeOf(ctx context.Context) exchange {
	if x, ok := ctx.Value(exchangeKey{}).(exchange); ok {
		return x
	}
	return exchange{replyHeader: http.Header{}, sayWaiting: func(string) {}}
}

// interimAnswer returns the sayWaiting of a request. Only a request that has asked is told, because some
// clients take any answer for the final one. It also needs a connection to itself, unlike one in a pipeline.
func interimAnswer(w http.ResponseWriter, r *http.Request) func(why string) {
	return func(why string) {
		if _, hasConnection := w.(http.Hijacker); hasConnection && r.Header.Get(envelope.WaitingHeader) != "" {
			w.Header().Set(envelope.WaitingHeader, url.QueryEscape(why))
			w.WriteHeader(http.StatusProcessing)
			w.Header().Del(envelope.WaitingHeader)
		}
	}
}

// route serves the paths below /layout, and passes other requests to inner with their exchange.
func (s *Store) route(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		group, err := url.QueryUnescape(r.Header.Get(envelope.GroupHeader))
		if err != nil {
			server.NewProblem(http.StatusBadRequest, server.CodeInvalid, "the header Group must be a group's name, with %% escaped as %%25").ServeHTTP(w, r)
			return
		}

		_, isSnapshotRead := wire.ReadTimestamp(r.Context())
		forOneKey := strings.HasPrefix(r.URL.Path, "/kv/") && !isSnapshotRead
		x := exchange{group, forOneKey, expectsAllKeys(r), w.Header(), interimAnswer(w, r)}
		r = r.WithContext(context.WithValue(r.Context(), exchangeKey{}, x))

		switch r.URL.Path {
		case envelope.PathShardMap, envelope.PathStored, envelope.PathTransit, envelope.PathAside:
			s.serveReport(w, r)
		default:
			inner.ServeHTTP(w, r)
		}
	})
}

// admit returns nil if the request is meant for this group, and this group has a shard map.
func (s *Store) admit(ctx context.Context) error {
	if meant := exchangeOf(ctx).group; meant != "" && s.name != "" && meant != s.name {
		return misdirected("this is group %q, not group %.80q; correct the shard map file", s.name, meant)
	}
	if err := s.logCopy(ctx); err != nil {
		return err
	}
	if err := s.join(ctx); err != nil {
		return err
	}
	if s.compared.Load() {
		return nil
	}
	return s.compare(ctx)
}

// awaitKeys deals with a request that could not have the keys in need. It returns nil once the
// request has waited and may try again.
func (s *Store) awaitKeys(ctx context.Context, state rebalance.State, need mvcc.Txn) error {
	switch {
	case state.Waiting:
		return s.endWait(ctx)
	case state.Disputes(need), state.Waits(need) && state.Warning() != "": // a warning stops every move
		return misconfigured("%s", state.Warning())
	case !state.Owns(need):
		return s.refuse(ctx, state, need)
	case state.Waits(need):
		return s.asWaiter(ctx, func(ctx context.Context) error { return s.awaitMove(ctx, state.Move) })
	default:
		return s.awaitLocks(ctx, need)
	}
}

// tellShare adds to a page of a scan where this group's share begins and ends, and who has the rest.
func tellShare(ctx context.Context, state rebalance.State) {
	if !state.Joined() {
		return
	}

	share := state.ShardMap.Share(state.Group)
	fields := url.Values{"from": {share.From}}
	if share.To != "" {
		fields.Set("to", share.To)
		fields.Set("next", state.ShardMap.Owner(share.To).Name)
	}
	exchangeOf(ctx).replyHeader.Set(envelope.ShareHeader, fields.Encode())
}
