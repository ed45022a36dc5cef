package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// requestState is kept in an HTTP request's context. It holds the query parameters ?read= and &seen=, and the
// response's header, so that the store can set the headers Position and Lag.
type requestState struct {
	level  replication.Level
	seen   node.Position
	header http.Header // the response's header
}

type requestStateKey struct{}

func requestStateOf(ctx context.Context) requestState {
	if x, ok := ctx.Value(requestStateKey{}).(requestState); ok {
		return x
	}
	return requestState{level: replication.Leader, header: http.Header{}}
}

// setHeaders sets the response's Position header and, for a stale read, its Lag header.
func (x requestState) setHeaders(s replication.ReadResult) {
	x.header["Position"] = []string{s.At.String()}
	if x.level == replication.Stale {
		x.header["Lag"] = []string{fmt.Sprintf("entries=%d; seconds=%.3f", s.Behind, s.Age.Seconds())}
	}
}

// Wrap is HTTP middleware for server.Config. It parses the read level of a read. For a request with
// "Expect: 100-continue", it redirects the client to the leader before the client sends its body.
func (s *Store) Wrap(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		x := requestState{level: replication.Leader, header: w.Header()}

		var err error
		reads := r.Method == http.MethodGet || r.Method == http.MethodHead
		if reads && r.URL.RawQuery != "" {
			r, err = s.parse(r, &x)
		} else if r.Header.Get("Expect") != "" { // the client is waiting to send its body, so check that this node is the leader; View fails if it is not
			err = s.View(r.Context(), func(*machine.Machine) {})
		}
		if err != nil {
			p, ok := errors.AsType[*server.Problem](err)
			if !ok {
				p = server.NewProblem(http.StatusBadRequest, server.CodeInvalid, "%v", err)
			}
			p.ServeHTTP(w, r)
			return
		}

		inner.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), requestStateKey{}, x)))
	})
}

// parse reads ?read= and &seen= into x and returns the request without them. It leaves the rest of
// the query to other handlers.
func (s *Store) parse(r *http.Request, x *requestState) (*http.Request, error) {
	q, err := url.ParseQuery(r.URL.RawQuery)
	switch {
	case err != nil: // the query is malformed; refuse it, or a read= or seen= in the malformed part would be silently ignored
		return r, fmt.Errorf("%w query: %v; escape & as %%26, ; as %%3B and %% as %%25", kv.ErrInvalid, err)
	case len(q["read"]) > 1 || len(q["seen"]) > 1:
		return r, fmt.Errorf("%w query: duplicate parameter read or seen; send it once", kv.ErrInvalid)
	}

	if text := q.Get("read"); text != "" {
		x.level = replication.Level(text)
		known := slices.Concat(replication.Levels, s.Levels)
		if !slices.Contains(known, x.level) {
			return r, fmt.Errorf("%w read level %.60q: it must be one of %v", kv.ErrInvalid, text, known)
		}
	}

	if text := q.Get("seen"); text != "" {
		x.seen, err = node.ParsePosition(text)
		if err != nil {
			return r, fmt.Errorf("%w seen: %w", kv.ErrInvalid, err)
		}
		if x.level != replication.Session {
			return r, fmt.Errorf("%w query: seen needs read=session; the other levels would ignore it", kv.ErrInvalid)
		}
	}

	q.Del("read")
	q.Del("seen")
	r = r.Clone(r.Context())
	r.URL.RawQuery = q.Encode()
	return r, nil
}
