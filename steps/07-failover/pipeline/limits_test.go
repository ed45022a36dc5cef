package pipeline_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/07-failover/pipeline"
)

// limited runs a server with the limits of c and returns its address. A request for /kv/hold calls hold
// to take one of the server's slots for large bodies, and never releases it.
func limited(t *testing.T, c server.Config, hold func(context.Context, int) (func(), *server.Problem)) (at string) {
	c.Log = slog.New(slog.DiscardHandler)
	c.Wrap = func(inner http.Handler) http.Handler {
		return pipeline.Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/kv/hold" {
				inner.ServeHTTP(w, r)
				return
			}
			if _, refusal := hold(r.Context(), 1<<20); refusal != nil {
				refusal.ServeHTTP(w, r)
				return
			}
			noContent(w, r)
		}))
	}
	s := server.New(session.NewStore(locked.NewMap(), session.NewTable("x", 10)), c)
	l := memnet.Listen(t, memnet.Address())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(t.Context(), l) }()
	t.Cleanup(func() { require.NoError(t, <-ended) })
	return l.Addr().String()
}

// send writes text on a connection of its own and returns the answer.
func send(t *testing.T, at, text string) answered {
	t.Helper()
	conn, err := memnet.Dial(t.Context(), "tcp", at)
	require.NoError(t, err)
	defer conn.Close()
	_, err = io.WriteString(conn, text)
	require.NoError(t, err)
	a, err := http.ReadResponse(bufio.NewReader(conn), nil)
	return read(t, a, err)
}

// announce returns the request line and headers of a batch of size bytes.
func announce(size int) string {
	return fmt.Sprintf("POST /pipeline HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n", size)
}

const holdAPlace = "GET /kv/hold HTTP/1.1\r\nHost: localhost\r\n\r\n"

func TestHeadersHaveTheSameLimitInAMessage(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		at := limited(t, server.Config{}, nil)
		for _, end := range []string{"\r\n", "\n"} {
			get := func(size int) string {
				head := "GET /kv/a HTTP/1.1" + end + "Host: localhost" + end + "Padding: "
				return head + strings.Repeat("x", size-len(head)-2*len(end)) + end + end
			}
			fits, tooLong := get(server.MaxHeader), get(server.MaxHeader+1)

			require.Equal(t, http.StatusNotFound, send(t, at, fits).Status)
			require.Equal(t, http.StatusOK, send(t, at, announce(2*len(fits))+fits+fits).Status)

			require.Equal(t, http.StatusRequestHeaderFieldsTooLarge, send(t, at, tooLong).Status)
			got := send(t, at, announce(len(fits+tooLong))+fits+tooLong)
			require.Equal(t, http.StatusBadRequest, got.Status)
			require.Contains(t, got.Body, "request 2: its headers take more than 12288 bytes")
		}
	})
}

func TestALargeMessageNeedsAPlaceBeforeItIsRead(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		at := limited(t, server.Config{Transfers: 1}, server.RoomForBody)
		put := "PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 60000\r\n\r\n" + strings.Repeat("v", 60000)
		for range 2 { // the second pass fails unless the first has released its slot
			require.Equal(t, http.StatusOK, send(t, at, announce(2*len(put))+put+put).Status)
		}

		require.Equal(t, http.StatusNoContent, send(t, at, holdAPlace).Status)
		require.Equal(t, http.StatusServiceUnavailable, send(t, at, announce(2*len(put))).Status)
		chunked := "POST /pipeline HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
		require.Equal(t, http.StatusServiceUnavailable, send(t, at, chunked).Status)
		require.Equal(t, http.StatusOK, send(t, at, announce(len(put))+put).Status, "a small message needs none")
	})
}

func TestAMessageThatIsTooLargeIsRefusedUnread(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		got := send(t, limited(t, server.Config{}, nil), announce(1<<30))
		require.Equal(t, http.StatusBadRequest, got.Status)
		require.Contains(t, got.Body, "a message has at most 262144 bytes")
	})
}

func TestSmallAnswersThatAddUpNeedAPlace(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		at := limited(t, server.Config{Transfers: 1}, server.RoomForAnswer)
		url := "http://" + at
		value := strings.Repeat("v", 30000)
		message(t, url, request(t, "PUT", url+"/kv/a", value))
		statuses := func() map[int]int {
			requests := []*http.Request{request(t, "PUT", url+"/kv/b", "")}
			for range 5 {
				requests = append(requests, request(t, "GET", url+"/kv/a", ""))
			}
			counts := map[int]int{}
			for _, a := range message(t, url, requests...) {
				require.Equal(t, a.Status == http.StatusOK, a.Body == value)
				counts[a.Status]++
			}
			return counts
		}
		for range 2 { // the second pass fails unless the first has released its slot
			require.Equal(t, map[int]int{204: 1, 200: 5}, statuses())
		}

		require.Equal(t, http.StatusNoContent, send(t, at, holdAPlace).Status)
		require.Equal(t, map[int]int{204: 1, 200: 2, 503: 3}, statuses())
	})
}

func TestAMessageThatStallsIsASlowRequest(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		at := limited(t, server.Config{Timeout: 100 * time.Millisecond}, nil)
		got := send(t, at, announce(100)+"GET /kv/a HTTP/1.1\r\n")
		require.Equal(t, http.StatusRequestTimeout, got.Status)
		require.Contains(t, got.Body, "nothing was done")
	})
}
