package raftrules

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"

	"zeyrho/harness/judge/raft/mapping"
)

// network carries HTTP between the judge and a node. Tests replace it with one that needs no sockets,
// so that they can run on a virtual clock.
type network interface {
	http.RoundTripper
	// listen returns a new address, and a function that serves it with handler until ctx ends.
	listen(ctx context.Context, handler http.Handler) (addr string, serve func(), err error)
}

// loopback is the network of a real node. The judge's end speaks the form of the pages, and the node its own.
type loopback struct {
	transport *http.Transport
	mapping   mapping.Map
}

func newLoopback(m mapping.Map) loopback {
	return loopback{&http.Transport{DisableKeepAlives: true, DisableCompression: true}, m}
}

func (l loopback) RoundTrip(r *http.Request) (*http.Response, error) {
	return l.mapping.RoundTrip(l.transport, r)
}

func (l loopback) listen(ctx context.Context, handler http.Handler) (addr string, serve func(), err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	server := &http.Server{Handler: l.mapping.Handler(handler), ErrorLog: log.New(io.Discard, "", 0)}
	context.AfterFunc(ctx, func() { server.Close() })
	return listener.Addr().String(), func() { server.Serve(listener) }, nil
}
