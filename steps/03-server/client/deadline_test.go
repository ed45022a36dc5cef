package client_test

import (
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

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

func TestALargeValueGetsTheTimeToBeSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		pretend(t, n, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/sessions" {
				w.WriteHeader(http.StatusCreated)
				io.WriteString(w, `{"session": "s"}`)
				return
			}
			for range kv.MaxValue / (128 << 10) {
				time.Sleep(time.Second)
				io.CopyN(io.Discard, r.Body, 128<<10)
			}
			w.Header().Set("ETag", `"7"`)
			w.WriteHeader(http.StatusNoContent)
		})
		c := dial(t, n, client.Config{Attempts: 1, Timeout: 10 * time.Second})
		_, err := c.Do(t.Context(), kv.Put("k", make([]byte, kv.MaxValue)))
		require.NoError(t, err)
	})
}
