package stories_test

import (
	"context"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
)

// fate is what happens to one try of a write.
type fate string

const (
	timesOut   fate = "the try arrives, but its reply is lost"
	overloaded fate = "the next try finds the server overloaded"
)

// tryTimeout is longer than any pause between two tries.
const tryTimeout = 3 * time.Second

// network connects the step's client to its server, in memory. It holds up each try of a write until
// the story has decided what happens to it.
type network struct {
	*store
	client *client.Client
	wire   http.RoundTripper
	fates  chan fate // closed once every try gets through
	busy   atomic.Bool
}

func newNetwork(s *store, tries int) *network {
	t := s.cast.T
	n := &network{store: s, fates: make(chan fate, tries)}
	address := memnet.Address()
	listener := memnet.Listen(t, address)
	ended := make(chan error)
	go func() {
		ended <- server.New(n, server.Config{Log: slog.New(slog.DiscardHandler)}).Run(t.Context(), listener)
	}()
	t.Cleanup(func() { <-ended })

	var err error
	n.client, err = client.New("http://"+address, client.Config{Attempts: tries, TryTimeout: tryTimeout, Dial: memnet.Dial, Wrap: n.wrap})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.client.Close)
	return n
}

func (n *network) wrap(wire http.RoundTripper) http.RoundTripper {
	n.wire = wire
	return n
}

// next decides the fate of the try that is waiting, and gives the client time to begin another.
func (n *network) next(f fate) {
	n.cast.Then(string(f), func() {
		n.fates <- f
		n.cast.Sleep(tryTimeout + time.Second)
	})
}

func (n *network) heal() {
	n.cast.Then("from now on, every attempt gets through", func() {
		close(n.fates)
		n.cast.Sleep(tryTimeout)
	})
}

// RoundTrip is the client's end of the network.
func (n *network) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodPut {
		return n.wire.RoundTrip(r)
	}
	var f fate
	select {
	case f = <-n.fates:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}

	n.busy.Store(f == overloaded)
	n.cast.Show("client → server: PUT %s, request %s", r.URL.Path, r.Header.Get("Idempotency-Key"))
	reply, err := n.wire.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if f == timesOut {
		n.cast.Show("server → client: %s (lost)", reply.Status)
		reply.Body.Close()
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	n.cast.Show("server → client: %s", reply.Status)
	return reply, nil
}

// DoOnce is the server's end.
func (n *network) DoOnce(ctx context.Context, id session.Identity, c kv.Command) (kv.Result, error) {
	if n.busy.Load() {
		return kv.Result{}, kv.ErrOverloaded
	}
	return n.store.DoOnce(ctx, id, c)
}
