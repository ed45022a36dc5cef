package partition_test

import (
	"context"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// slowBody is the body of an answer that arrives at 128 KiB/s.
type slowBody struct {
	io.ReadCloser
	ctx context.Context
}

func (b slowBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p[:min(len(p), 16<<10)])
	select {
	case <-time.After(time.Duration(n) * time.Second / (128 << 10)):
		return n, err
	case <-b.ctx.Done():
		return 0, b.ctx.Err()
	}
}

// slowLink is a transport whose answers arrive at 128 KiB/s.
type slowLink struct{ muffled }

func (l slowLink) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.muffled.RoundTrip(r)
	if err == nil {
		resp.Body = slowBody{resp.Body, r.Context()}
	}
	return resp, err
}

func TestTheLargestMoveGetsThroughASlowLink(t *testing.T) {
	for name, moverTimeout := range map[string]time.Duration{"the mover waits": 10 * time.Second, "the mover gives up": time.Second} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serveOn(&served{t: t, slow: true}, "", "", "m")
				_, err := s.Do(t.Context(), kv.Put("nina", make([]byte, kv.MaxValue)))
				require.NoError(t, err)

				began := time.Now()
				mover := s.dial(client.Config{Timeout: moverTimeout, TryTimeout: min(3*time.Second, moverTimeout/2)}, "")
				err = mover.Move(t.Context(), partition.Group{Name: "g1", From: "p"}, func(rebalance.Move) {})
				require.Equal(t, moverTimeout == time.Second, err != nil, "%v", err)

				r, err := s.Do(t.Context(), kv.Delete("nina"))
				require.NoError(t, err)
				require.Equal(t, kv.Done, r.Status)
				require.Greater(t, time.Since(began), 10*time.Second, "the link was not slow")
			})
		})
	}
}
