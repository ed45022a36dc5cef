package server_test

import (
	"net"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/03-server/server"
)

func TestOverLoopbackAServerAnswersOnlyToItsOwnNames(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	laterStep := func(http.Handler) http.Handler { return http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}) }
	start(t, newStore(), server.Config{Hosts: []string{"Store.example:7003", "box"}, Wrap: laterStep}, l, nil)

	statusFor := func(host string) int {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+l.Addr().String()+"/members", nil)
		require.NoError(t, err)
		r.Host = host
		r.Close = true
		answer, err := new(http.Transport).RoundTrip(r)
		require.NoError(t, err)
		defer answer.Body.Close()
		return answer.StatusCode
	}
	for _, own := range []string{"localhost", "LocalHost.:1", "kv.localhost:7003", "a.b.LOCALHOST.", "127.0.0.1:7003", "0.0.0.0", "[::1]:7003", "[::1]", "store.example.", "BOX:80"} {
		require.Equal(t, http.StatusOK, statusFor(own), own)
	}
	for _, foreign := range []string{"page.example:7003", "page.example.", "page", "localhost.page.example", "notlocalhost", "127.0.0.1.page.example", "a.store.example"} {
		require.Equal(t, http.StatusForbidden, statusFor(foreign), foreign)
	}
}
