package host

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
)

// AdminTimeout is how long an operator's request may take.
const AdminTimeout = 5 * time.Second

// Handler handles an operator's request. The answer is sent as JSON; nil means 202 Accepted. A request
// that cannot be carried out gets 409 with the code "refused", and the error says why.
type Handler func(*http.Request) (answer any, err error)

// Handle adds an HTTP route for operators. A path that ends in a slash, such as "/a/", also matches every path below it.
func (h *Host) Handle(method, path string, handle Handler) {
	if h.routes[path] == nil {
		h.routes[path] = map[string]Handler{}
	}
	h.routes[path][method] = handle
}

// handlers returns the handlers for a path, keyed by HTTP method, or nil if no operator route matches the path.
func (h *Host) handlers(path string) map[string]Handler {
	for pattern, handlers := range h.routes {
		isBelow := strings.HasSuffix(pattern, "/") && strings.HasPrefix(path, pattern)
		if path == pattern || isBelow {
			return handlers
		}
	}
	return nil
}

// admin returns a handler that answers an operator's requests, and passes all other requests to the handler inner.
func (h *Host) admin(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handlers := h.handlers(r.URL.EscapedPath())
		handle := handlers[r.Method]
		switch {
		case handlers == nil:
			inner.ServeHTTP(w, r)
			return
		case handle == nil:
			allowed := slices.Sorted(maps.Keys(handlers))
			server.WrongMethod(r, strings.Join(allowed, ", ")).ServeHTTP(w, r)
			return
		}

		ctx, cancel := context.WithTimeout(r.Context(), AdminTimeout)
		defer cancel()
		answer, err := handle(r.WithContext(ctx))
		switch {
		case err != nil:
			h.refusal(err).ServeHTTP(w, r)
		case answer == nil:
			w.WriteHeader(http.StatusAccepted)
		default:
			w.Header().Set("Content-Type", "application/json")
			json.NewEncoder(w).Encode(answer)
		}
	})
}

func (h *Host) refusal(err error) *server.Problem {
	p, ok := errors.AsType[*server.Problem](h.Store.Problem(err))
	switch {
	case ok:
		return p
	case errors.Is(err, kv.ErrInvalid):
		return server.NewProblem(http.StatusBadRequest, server.CodeInvalid, "%v", err)
	case errors.Is(err, kv.ErrUnknown):
		return server.NewProblem(http.StatusInternalServerError, server.CodeUnknown, "%v", err)
	}
	return server.NewProblem(http.StatusConflict, "refused", "%v", err)
}
