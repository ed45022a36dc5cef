package raftrules

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"time"

	"zeyrho/harness/util/poll"
)

// latency is how long a message travels. No timer is a multiple of it, so few things happen at one instant.
const latency = 173 * time.Microsecond

// memoryNetwork is a network without sockets: a request is a call of the handler at its address.
type memoryNetwork struct {
	mu      sync.Mutex
	servers map[string]memoryServer
}

type memoryServer struct {
	ctx     context.Context
	handler http.Handler
}

func newMemoryNetwork() *memoryNetwork { return &memoryNetwork{servers: map[string]memoryServer{}} }

func (n *memoryNetwork) listen(ctx context.Context, handler http.Handler) (addr string, serve func(), err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	addr = fmt.Sprint("host-", len(n.servers))
	n.servers[addr] = memoryServer{ctx, handler}
	return addr, func() {}, nil
}

var errHungUp = errors.New("the other end has hung up")

func (n *memoryNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	n.mu.Lock()
	server := n.servers[r.URL.Host]
	n.mu.Unlock()
	if !wait(r.Context(), latency) {
		return nil, r.Context().Err()
	}
	if server.ctx.Err() != nil {
		return nil, errHungUp
	}

	connection, hangUp := context.WithCancel(r.Context())
	defer hangUp()
	response := make(chan *http.Response, 1)
	go server.serve(r.WithContext(connection), response)
	select {
	case answer := <-response:
		hangUp()
		if !wait(r.Context(), latency) {
			return nil, r.Context().Err()
		}
		if answer == nil {
			return nil, errHungUp
		}
		return answer, nil
	case <-server.ctx.Done():
		return nil, errHungUp
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

// serve sends the response to r, or nil if the handler hangs up.
func (s memoryServer) serve(r *http.Request, response chan<- *http.Response) {
	var answer *http.Response
	defer func() {
		if p := recover(); p != nil && p != http.ErrAbortHandler {
			panic(p)
		}
		response <- answer
	}()
	w := httptest.NewRecorder()
	s.handler.ServeHTTP(w, r)
	answer = w.Result()
}

// wait lets d pass, and reports whether ctx has outlived it.
func wait(ctx context.Context, d time.Duration) bool {
	poll.Sleep(ctx, d)
	return ctx.Err() == nil
}
