package curl

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func serve(t *testing.T, handler http.HandlerFunc) (addr string) {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestEveryLineOfTheHeaderIsSentAndQuoted(t *testing.T) {
	addr := serve(t, func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("If-Match"), " ", r.Header.Get("Idempotency-Key"))
	})
	q := Request{Method: http.MethodPut, Path: "/kv/k", Body: "v", Header: "If-Match: \"3\"\r\nIdempotency-Key: s:1/2"}
	assert.Equal(t, `"3" s:1/2`, OneShot().Send(t.Context(), q, addr).Text)
	assert.Equal(t, `curl -i -X PUT 'http://127.0.0.1:7070/kv/k' -H 'If-Match: "3"' -H 'Idempotency-Key: s:1/2' -d v`, q.String())
}

func TestAMissingAnswerHasAnErrorThatCanBeCompared(t *testing.T) {
	hangsUp := serve(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	assert.ErrorIs(t, OneShot().Send(t.Context(), Ping(), hangsUp).Err, ErrClosed)

	silent := serve(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	assert.ErrorIs(t, OneShot().SendWithin(t.Context(), time.Millisecond, Ping(), silent).Err, context.DeadlineExceeded)
}

func TestARedirectIsFollowedUnlessTheClientIsToldOtherwise(t *testing.T) {
	leader := serve(t, func(http.ResponseWriter, *http.Request) {})
	follower := serve(t, http.RedirectHandler("http://"+leader, http.StatusTemporaryRedirect).ServeHTTP)
	assert.Equal(t, http.StatusOK, OneShot().Send(t.Context(), Ping(), follower).StatusCode)
	assert.Equal(t, http.StatusTemporaryRedirect, OneShot().WithoutRedirects().Send(t.Context(), Ping(), follower).StatusCode)
}

func TestTheKeepAliveRuleIsNamedOnlyAfterAnEarlierAnswer(t *testing.T) {
	addr := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			panic(http.ErrAbortHandler)
		}
	})
	c, post := New(), Request{Method: http.MethodPost, Path: "/sessions"}
	defer c.Close()
	assert.Equal(t, ErrClosed, c.Send(t.Context(), post, addr).Err)
	assert.True(t, c.Send(t.Context(), Ping(), addr).OK())
	assert.ErrorContains(t, c.Send(t.Context(), post, addr).Err, KeepAliveRule)
}
