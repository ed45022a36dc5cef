package judge

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
)

// serverAnswering starts a server with one answer to everything and returns its URL.
func serverAnswering(t *testing.T, status int, body string) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("ETag", `"1"`)
		w.WriteHeader(status)
		io.WriteString(w, body)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func adaptedClient(t *testing.T, url string, budget int64) adaptedStore {
	adapter := &protocolAdapter{nodes: []string{url}, sessionless: true, byteBudget: budget}
	c, err := client.New(url, client.Config{Timeout: 10 * time.Second, Attempts: 1, Wrap: func(transport http.RoundTripper) http.RoundTripper {
		adapter.transport = transport
		return adapter
	}})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return adaptedStore{c, adapter}
}

func TestAnErrorQuotesOnlyAStatusThatTheStoreHasSent(t *testing.T) {
	hangsUp := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			panic(http.ErrAbortHandler)
		}
	}))
	defer hangsUp.Close()
	put := kv.Command{Op: kv.OpPut, Key: "k"}
	_, err := adaptedClient(t, hangsUp.URL, 0).Do(t.Context(), put)
	require.ErrorIs(t, err, kv.ErrUnknown)
	assert.ErrorContains(t, err, "no answer came")
	assert.NotContains(t, err.Error(), "Internal Server Error")

	_, err = adaptedClient(t, serverAnswering(t, http.StatusTemporaryRedirect, ""), 0).Do(t.Context(), put)
	assert.EqualError(t, err, `write "k": the last answer was a redirect (307 Temporary Redirect) (tries: 1)`)

	_, err = adaptedClient(t, serverAnswering(t, http.StatusInternalServerError, ""), 0).Do(t.Context(), put)
	assert.ErrorContains(t, err, "500 Internal Server Error")
}

func TestNotFoundForAConditionalDeleteIsAConflictWithAnAbsentKey(t *testing.T) {
	c := adaptedClient(t, serverAnswering(t, http.StatusNotFound, ""), 0)
	remove := kv.Command{Op: kv.OpDelete, Key: "k"}
	got, err := c.Do(t.Context(), remove)
	require.NoError(t, err)
	assert.Equal(t, kv.Result{Status: kv.NotFound}, got)

	remove.If.Checked, remove.If.Version = true, 7
	got, err = c.Do(t.Context(), remove)
	require.NoError(t, err)
	assert.Equal(t, kv.Result{Status: kv.Conflict}, got)
}

func TestARefusalIsQuotedAsOneShortLine(t *testing.T) {
	_, err := adaptedClient(t, serverAnswering(t, http.StatusNotImplemented, strings.Repeat("\x1b[2J\n", 10_000)), 0).Get(t.Context(), "k")
	require.Error(t, err)
	assert.Less(t, len(err.Error()), 1000)
	assert.False(t, strings.ContainsAny(err.Error(), "\x1b\n"), "%q", err)
}

func TestAClientAcceptsNoMoreThanItsBudget(t *testing.T) {
	c := adaptedClient(t, serverAnswering(t, http.StatusOK, strings.Repeat("x", 1000)), 2500)
	for range 2 {
		_, err := c.Get(t.Context(), "k")
		require.NoError(t, err)
	}
	c.Get(t.Context(), "k") // this request crosses the limit
	_, err := c.Get(t.Context(), "k")
	assert.ErrorContains(t, err, "add up to more than 2500 bytes")
}

func TestARefusalIsNotGivenWordsThatTheStoreDidNotSend(t *testing.T) {
	for status, want := range map[int]string{
		http.StatusConflict:            "409 Conflict. The request had Idempotency-Key: s/3, and the session's last request to get a normal answer had s/1.",
		http.StatusInternalServerError: "500 Internal Server Error",
		http.StatusBadRequest:          "400 Bad Request",
	} {
		store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.Header.Get("Idempotency-Key") {
			case "":
				w.WriteHeader(http.StatusCreated)
				io.WriteString(w, `{"session":"s"}`)
			case "s/1":
				w.Header().Set("ETag", `"1"`)
			default:
				w.WriteHeader(status)
			}
		}))
		t.Cleanup(store.Close)
		c := adaptedClient(t, store.URL, 0)
		c.adapter.sessionless = false
		put := kv.Command{Op: kv.OpPut, Key: "k"}
		_, err := c.Do(t.Context(), put)
		require.NoError(t, err)
		_, err = c.Do(t.Context(), put)
		require.Error(t, err)
		_, err = c.Do(t.Context(), put)
		require.ErrorContains(t, err, "your store answered "+want)
		assert.NotRegexp(t, "says|body|code", err.Error())
	}
}
