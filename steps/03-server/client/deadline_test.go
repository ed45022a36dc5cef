package client_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
)

// drip answers with the largest value, of which it sends size bytes at a time, with a pause before each part.
func drip(size int, pause time.Duration) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("ETag", `"7"`)
		for sent := 0; sent < kv.MaxValue && r.Context().Err() == nil; sent += size {
			time.Sleep(pause)
			w.Write(make([]byte, size))
			w.(http.Flusher).Flush()
		}
	}
}

func TestAnAnswerThatKeepsArrivingIsNotGivenUp(t *testing.T) {
	for name, c := range map[string]struct {
		pause   time.Duration // for each 16 KiB
		timeout time.Duration
	}{
		"128 KiB/s needs no longer timeout":      {time.Second / 8, 2 * time.Second},
		"32 KiB/s gets the whole of the timeout": {time.Second / 2, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNetwork()
				pretend(t, n, drip(16<<10, c.pause))
				it, err := dial(t, n, client.Config{Attempts: 1, TryTimeout: time.Second, Timeout: c.timeout}).Get(t.Context(), "k")
				require.NoError(t, err)
				require.Len(t, it.Value, kv.MaxValue)
			})
		})
	}
}

// With chunked encoding, a Read of Go's client blocks until the buffer is full or the chunk ends, which
// could hide the progress of a slow response.
func TestAnAnswerThatKeepsArrivingMayBeOneChunk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		pretend(t, n, func(w http.ResponseWriter, _ *http.Request) {
			conn, _, _ := w.(http.Hijacker).Hijack()
			defer conn.Close()
			fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\nETag: \"7\"\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n", kv.MaxValue)
			for range kv.MaxValue / (16 << 10) {
				time.Sleep(time.Second / 8)
				conn.Write(make([]byte, 16<<10))
			}
			io.WriteString(conn, "\r\n0\r\n\r\n")
		})
		it, err := dial(t, n, client.Config{Attempts: 1, TryTimeout: time.Second}).Get(t.Context(), "k")
		require.NoError(t, err)
		require.Len(t, it.Value, kv.MaxValue)
	})
}

func TestAByteNowAndThenDoesNotHoldAClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		pretend(t, n, drip(1, 300*time.Millisecond))
		c := dial(t, n, client.Config{TryTimeout: time.Second, Timeout: 5 * time.Second})
		began := time.Now()
		_, err := c.Get(t.Context(), "k")
		require.Error(t, err)
		require.InDelta(t, 5*time.Second, time.Since(began), float64(time.Millisecond))
		time.Sleep(time.Second) // the server notices
	})
}

// The first try gets no answer, and the second runs over a slow link.
func TestALargeValueGetsTheTimeToBeSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		var tries atomic.Int64
		pretend(t, n, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/sessions" {
				w.WriteHeader(http.StatusCreated)
				io.WriteString(w, `{"session": "s"}`)
				return
			}
			if tries.Add(1) == 1 {
				io.Copy(io.Discard, r.Body)
				<-r.Context().Done()
				return
			}
			for range kv.MaxValue / (256 << 10) {
				time.Sleep(time.Second)
				io.CopyN(io.Discard, r.Body, 256<<10)
			}
			w.Header().Set("ETag", `"7"`)
			w.WriteHeader(http.StatusNoContent)
		})
		c := dial(t, n, client.Config{Attempts: 2, Timeout: 10 * time.Second, TryTimeout: 3 * time.Second})
		_, err := c.Do(t.Context(), kv.Put("k", make([]byte, kv.MaxValue)))
		require.NoError(t, err)
	})
}

// roundTripper is a transport that is only a function.
type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// A transport from Config.Wrap must see the earliest deadline, and the right context.Cause, because
// net/http returns that cause as the request's error.
func TestAWrapSeesWhenAndWhyATryEnds(t *testing.T) {
	impatient := errors.New("the caller is impatient")
	for name, c := range map[string]struct {
		try, all, caller time.Duration
		cause            error
	}{
		"the try ends first":    {time.Second, time.Minute, time.Hour, context.DeadlineExceeded},
		"all tries end first":   {time.Minute, time.Second, time.Hour, context.DeadlineExceeded},
		"the caller ends first": {time.Minute, time.Hour, time.Second, impatient},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				silent := roundTripper(func(r *http.Request) (*http.Response, error) {
					end, _ := r.Context().Deadline()
					assert.Equal(t, time.Second, time.Until(end))

					derived, cancel := context.WithCancel(r.Context())
					defer cancel()
					<-derived.Done()
					assert.Equal(t, context.DeadlineExceeded, derived.Err())
					return nil, context.Cause(derived)
				})
				wrap := func(http.RoundTripper) http.RoundTripper { return silent }
				store := dial(t, newNetwork(), client.Config{Attempts: 1, TryTimeout: c.try, Timeout: c.all, Wrap: wrap})

				ctx, cancel := context.WithTimeoutCause(t.Context(), c.caller, impatient)
				defer cancel()
				_, err := store.Get(ctx, "k")
				require.ErrorIs(t, err, c.cause)
			})
		})
	}
}
