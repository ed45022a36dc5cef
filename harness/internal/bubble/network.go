package bubble

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"sync"
	"time"
)

// network joins listeners and those who dial them, by pipes.
type network struct {
	mu        sync.Mutex
	listeners map[string]*listener // by HOST:PORT
}

// listen takes over an address for as long as alive lasts. When that ends, so do the connections.
func (n *network) listen(alive context.Context, address string) net.Listener {
	l := &listener{alive: alive, conns: make(chan net.Conn)}
	l.open, l.close = context.WithCancel(alive)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners[address] = l
	return l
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
	case l.conns <- far:
		context.AfterFunc(l.alive, func() { far.Close() })
		return near, nil
	case <-l.open.Done():
		return nil, refused
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// listener is a net.Listener for pipes.
type listener struct {
	alive, open context.Context
	close       func() // ends open
	conns       chan net.Conn
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.open.Done():
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.close()
	return nil
}

func (l *listener) Addr() net.Addr { return new(net.TCPAddr) }

// link is a connection from one node to another. It takes time, and it may be cut or noisy.
type link struct {
	net.Conn
	from, to *host
}

func (l link) Write(b []byte) (int, error) {
	w := l.from.world
	time.Sleep(w.upTo(2 * time.Millisecond))
	if l.from.cutOff.Load() || l.to.cutOff.Load() {
		return 0, net.ErrClosed
	}
	if l.from.noisy.Load() && w.Rand.IntN(4) == 0 {
		b = bytes.Clone(b)
		b[w.Rand.IntN(len(b))] ^= 1 << w.Rand.IntN(8)
	}
	return l.Conn.Write(b)
}
