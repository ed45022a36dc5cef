package gateway

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/util/socket"
)

// network joins listeners and those who dial them, by pipes.
type network struct {
	noClients atomic.Bool // connections for HTTP are refused

	mu        sync.Mutex
	listeners map[string]*listener // keyed by HOST:PORT
}

// listen takes over an address for as long as alive lasts. When that ends, so do the connections.
func (n *network) listen(alive context.Context, address string) net.Listener {
	l := &listener{socket.Listen(alive), alive}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners[address] = l
	return l
}

// dialServer is dial for clients.
func (n *network) dialServer(ctx context.Context, kind, address string) (net.Conn, error) {
	if n.noClients.Load() {
		return nil, fmt.Errorf("dial %s: connection refused", address)
	}
	return n.dial(ctx, kind, address)
}

// dial is a net.Dialer's DialContext.
func (n *network) dial(ctx context.Context, _, address string) (net.Conn, error) {
	n.mu.Lock()
	l := n.listeners[address]
	n.mu.Unlock()
	refused := fmt.Errorf("dial %s: connection refused", address)
	if l == nil {
		return nil, refused
	}

	near, far := net.Pipe()
	select {
	case l.Conns <- far:
		context.AfterFunc(l.alive, func() { far.Close() })
		return near, nil
	case <-l.Open.Done():
		return nil, refused
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// listener is the server at an address.
type listener struct {
	*socket.Listener
	alive context.Context
}

// link is a connection from one node to another. It takes time, and it may be cut, mute or noisy.
type link struct {
	net.Conn
	from, to *host
	open     *atomic.Int64 // how many links the process on from has open to that host
	closed   sync.Once
}

func (l *link) Close() error {
	l.closed.Do(func() { l.open.Add(-1) })
	return l.Conn.Close()
}

func (l *link) Write(b []byte) (int, error) {
	w := l.from.deployment
	time.Sleep(w.upTo(2 * time.Millisecond))
	if l.from.cutOff.Load() || l.to.cutOff.Load() {
		return 0, net.ErrClosed
	}
	if l.from.mute.Load() {
		return len(b), nil
	}
	if l.from.noisy.Load() && w.Rand.IntN(4) == 0 {
		b = bytes.Clone(b)
		b[w.Rand.IntN(len(b))] ^= 1 << w.Rand.IntN(8)
	}
	return l.Conn.Write(b)
}
