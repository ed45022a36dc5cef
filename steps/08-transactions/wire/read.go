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

// momentRequest is the moment that a request wants to read.
type momentRequest struct {
	at          kv.Version // 0 means now
	replyHeader http.Header
}

type momentRequestKey struct{}

// requestedMoment returns the moment that the request of ctx wants to read, if it has ?at=.
func requestedMoment(ctx context.Context) (momentRequest, bool) {
	want, ok := ctx.Value(momentRequestKey{}).(momentRequest)
	return want, ok
}

// withMoments moves ?at= from the URL of a read to its context, and leaves the rest to inner.
func withMoments(inner http.Handler) http.Handler {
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

		want := momentRequest{at: at, replyHeader: w.Header()}
		r = r.Clone(context.WithValue(r.Context(), momentRequestKey{}, want))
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

// Get implements kv.Store.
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

// See calls read with the store as it is now or, if the request names a moment, as it was then.
func (s *Store) See(ctx context.Context, read func(View)) error {
	want, ok := requestedMoment(ctx)
	if !ok {
		return s.Look(ctx, func(m *machine.Machine) { read(m.Map.(Map)) })
	}

	at := want.at
	var then View
	err := s.Look(ctx, func(m *machine.Machine) {
		now := m.Map.(Map)
		if at == 0 {
			at = now.Keep()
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

// viewAt returns m as it was at v, or nil. A map that remembers more about a moment than its keys
// has a method ViewOf.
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

// HasMoment reports whether the request of ctx has ?at=, with a number or with "now".
func HasMoment(ctx context.Context) bool {
	_, ok := requestedMoment(ctx)
	return ok
}

// Pinned reports whether the request of ctx names an earlier moment by its number.
func Pinned(ctx context.Context) bool {
	want, ok := requestedMoment(ctx)
	return ok && want.at != 0
}

// Again returns nil if calling See again may give a different answer. For a request that names an
// earlier moment it returns an error, because a moment never changes.
func Again(ctx context.Context) error {
	if !Pinned(ctx) {
		return nil
	}
	want, _ := requestedMoment(ctx)
	return gone(want.at)
}

// gone returns the answer to a request whose moment v cannot be read.
func gone(v kv.Version) error {
	return server.NewProblem(http.StatusGone, CodeGone, "version %d: %v", v, txn.ErrGone)
}
