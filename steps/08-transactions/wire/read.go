package wire

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/txn"
)

// timestampRequest is the read timestamp that a request asks for.
type timestampRequest struct {
	at          kv.Version // 0 means now
	replyHeader http.Header
}

type timestampRequestKey struct{}

// requestedTimestamp returns the read timestamp that the request of ctx asks for, if it has ?at=.
func requestedTimestamp(ctx context.Context) (timestampRequest, bool) {
	want, ok := ctx.Value(timestampRequestKey{}).(timestampRequest)
	return want, ok
}

// withReadTimestamps moves ?at= from the URL of a read to its context, and then calls inner.
func withReadTimestamps(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isRead := r.Method == http.MethodGet || r.Method == http.MethodHead
		query, err := url.ParseQuery(r.URL.RawQuery)
		if err != nil || !isRead || !query.Has("at") {
			inner.ServeHTTP(w, r) // inner reports any error
			return
		}

		at, ok := parseAt(query["at"])
		if !ok {
			const detail = `at must be given once, as "now" or as the header At of an earlier answer`
			server.NewProblem(http.StatusBadRequest, server.CodeInvalid, detail).ServeHTTP(w, r)
			return
		}

		want := timestampRequest{at: at, replyHeader: w.Header()}
		r = r.Clone(context.WithValue(r.Context(), timestampRequestKey{}, want))
		query.Del("at")
		r.URL.RawQuery = query.Encode()
		inner.ServeHTTP(w, r)
	})
}

// parseAt parses the values of ?at=. It returns 0 for "now".
func parseAt(values []string) (at kv.Version, ok bool) {
	if len(values) != 1 {
		return 0, false
	}
	if values[0] == "now" {
		return 0, true
	}
	n, err := strconv.ParseUint(values[0], 10, 64)
	return kv.Version(n), err == nil && n != 0
}

// Get implements kv.Store. In the step's program, the group's server has its own Get and Scan, which also
// wait for locked keys. They too read through See.
func (s *Store) Get(ctx context.Context, key string) (kv.Item, error) {
	if err := kv.CheckKey(key); err != nil {
		return kv.Item{}, err
	}

	var it kv.Item
	err := s.See(ctx, func(v View) { it = v.Get(key) })
	return it, err
}

// Scan implements kv.Store.
func (s *Store) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}

	var page kv.Page
	err := s.See(ctx, func(v View) { page = v.Scan(r) })
	return page, err
}

// See calls read with the store as it is now or, if the request has ?at=, with a read snapshot.
func (s *Store) See(ctx context.Context, read func(View)) error {
	want, ok := requestedTimestamp(ctx)
	if !ok {
		return s.View(ctx, func(m *machine.Machine) { read(m.Map.(Map)) })
	}

	at := want.at
	var then View
	err := s.View(ctx, func(m *machine.Machine) {
		now := m.Map.(Map)
		if at == 0 {
			at = now.KeepSnapshot()
		}
		then = viewAt(now, at)
	})
	if err != nil {
		return err
	}
	if then == nil {
		return gone(at)
	}

	want.replyHeader.Set("At", strconv.FormatUint(uint64(at), 10))
	read(then)
	return nil
}

// viewAt returns m as it was at v, or nil. A map that remembers more about a read snapshot than its
// keys has a method ViewOf.
func viewAt(m Map, v kv.Version) View {
	then := m.At(v)
	if then == nil {
		return nil
	}
	if m, ok := m.(interface{ ViewOf(*tree.Frozen) mvcc.View }); ok {
		return m.ViewOf(then)
	}
	return then
}

// HasReadTimestamp reports whether the request of ctx has ?at=, with a number or with "now".
func HasReadTimestamp(ctx context.Context) bool {
	_, ok := requestedTimestamp(ctx)
	return ok
}

// Pinned reports whether the request of ctx names an earlier read snapshot by its read timestamp.
func Pinned(ctx context.Context) bool {
	want, ok := requestedTimestamp(ctx)
	return ok && want.at != 0
}

// Again returns nil if calling See again may give a different answer. For a request that names an
// earlier read snapshot it returns an error, because a read snapshot never changes.
func Again(ctx context.Context) error {
	if !Pinned(ctx) {
		return nil
	}
	want, _ := requestedTimestamp(ctx)
	return gone(want.at)
}

// gone returns the answer to a request whose read snapshot at v is not kept.
func gone(v kv.Version) error {
	return server.NewProblem(http.StatusGone, codeGone, "version %d: %v", v, txn.ErrGone)
}
