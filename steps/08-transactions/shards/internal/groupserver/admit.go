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

// requestInfo holds what the methods of Store need to know about an HTTP request, and lets them add to the
// response. It is passed in the context, because those methods do not receive the HTTP request.
type requestInfo struct {
	group          string // the group that the request is meant for; "" if it names none
	forOneKey      bool   // whether the request reads or writes one key, outside any transaction or read snapshot
	expectsAllKeys bool   // whether the client knows nothing of groups, and so expects a scan to return every group's keys
	replyHeader    http.Header
	notifyWaiting  func(why string) // tells the client, in an interim HTTP response, which lock its request is waiting for
}

type requestInfoKey struct{}

func requestInfoOf(ctx context.Context) requestInfo {
	if x, ok := ctx.Value(requestInfoKey{}).(requestInfo); ok {
		return x
	}
	return requestInfo{replyHeader: http.Header{}, notifyWaiting: func(string) {}}
}

// waitNotifier returns a function that tells the client of r why its request is blocked, in an interim response
// (HTTP 102). Some clients mistake an interim response for the final one, so the function sends it only if the
// request has the header envelope.WaitingHeader. It also sends nothing for a pipelined request, which has no
// connection of its own.
func waitNotifier(w http.ResponseWriter, r *http.Request) func(why string) {
	return func(why string) {
		if _, hasConnection := w.(http.Hijacker); hasConnection && r.Header.Get(envelope.WaitingHeader) != "" {
			w.Header().Set(envelope.WaitingHeader, url.QueryEscape(why))
			w.WriteHeader(http.StatusProcessing)
			w.Header().Del(envelope.WaitingHeader)
		}
	}
}

// route wraps an HTTP handler so that it also serves the paths below /layout. It passes other requests on, with a
// requestInfo in their context.
func (s *Store) route(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		group, err := url.QueryUnescape(r.Header.Get(envelope.GroupHeader))
		if err != nil {
			server.NewProblem(http.StatusBadRequest, server.CodeInvalid, "the header Group must be a group's name, with %% escaped as %%25").ServeHTTP(w, r)
			return
		}

		_, isSnapshotRead := wire.ReadTimestamp(r.Context())
		forOneKey := strings.HasPrefix(r.URL.Path, "/kv/") && !isSnapshotRead
		x := requestInfo{group, forOneKey, expectsAllKeys(r), w.Header(), waitNotifier(w, r)}
		r = r.WithContext(context.WithValue(r.Context(), requestInfoKey{}, x))

		switch r.URL.Path {
		case envelope.PathShardMap, envelope.PathStored, envelope.PathTransit, envelope.PathAside:
			s.serveReport(w, r)
		default:
			inner.ServeHTTP(w, r)
		}
	})
}

// admit runs the checks that come before any request is served: the request must be meant for this group, and
// the group must have a shard map. If this node was restored from a backup, admit first records the restore in the
// group's log. On its first call, admit also asks the other groups whether this group has missed a move of keys.
func (s *Store) admit(ctx context.Context) error {
	if meant := requestInfoOf(ctx).group; meant != "" && s.name != "" && meant != s.name {
		return misdirected("this is group %q, not group %.80q; correct the shard map file", s.name, meant)
	}
	if err := s.logRestore(ctx); err != nil {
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

// awaitKeys handles a request that this group cannot serve right now. The parameter need lists the request's keys.
//
// If the keys are locked, or frozen by a move, awaitKeys waits, and returns nil when the request can be tried
// again. If the keys belong to another group, or the groups disagree about who owns them, awaitKeys returns an
// error or a redirect for the client.
func (s *Store) awaitKeys(ctx context.Context, state rebalance.State, need mvcc.Txn) error {
	switch {
	case state.Waiting:
		return s.endWait(ctx)
	case state.Disputes(need), state.Waits(need) && state.Warning() != "": // a group that has missed an earlier move cannot finish the current one, so its frozen keys would stay frozen: fail instead of waiting
		return misconfigured("%s", state.Warning())
	case !state.Owns(need):
		return s.refuse(ctx, state, need)
	case state.Waits(need):
		return s.asWaiter(ctx, func(ctx context.Context) error { return s.awaitMove(ctx, state.Move) })
	default:
		return s.awaitLocks(ctx, need)
	}
}

// setShareHeader adds envelope.ShareHeader to a scan's response. The header gives this group's key range, and the
// name of the next group.
func setShareHeader(ctx context.Context, state rebalance.State) {
	if !state.Joined() {
		return
	}

	share := state.ShardMap.Share(state.Group)
	fields := url.Values{"from": {share.From}}
	if share.To != "" {
		fields.Set("to", share.To)
		fields.Set("next", state.ShardMap.Owner(share.To).Name)
	}
	requestInfoOf(ctx).replyHeader.Set(envelope.ShareHeader, fields.Encode())
}
