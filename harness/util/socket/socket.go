// Package socket defines the connection that proxies and relays use, over TCP or in memory.
package socket

import (
	"context"
	"net"
)

// Conn is a *net.TCPConn, or an end of a Pipe.
type Conn interface {
	net.Conn
	CloseWrite() error
	SetLinger(seconds int) error
}

// Reset breaks a connection, so that nobody mistakes that for the end of a stream.
func Reset(c Conn) {
	c.SetLinger(0)
	c.Close()
}

// Listener is a net.Listener that accepts the connections sent to Conns.
type Listener struct {
	Conns  chan net.Conn
	Open   context.Context // ends when the listener is closed
	cancel func()
}

// Listen returns a listener that closes when ctx ends, at the latest.
func Listen(ctx context.Context) *Listener {
	ctx, cancel := context.WithCancel(ctx)
	return &Listener{make(chan net.Conn), ctx, cancel}
}

// Accept waits for the next connection.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.Conns:
		return c, nil
	case <-l.Open.Done():
		return nil, net.ErrClosed
	}
}

// Close makes Accept fail from now on.
func (l *Listener) Close() error {
	l.cancel()
	return nil
}

// Addr returns an empty address.
func (l *Listener) Addr() net.Addr { return new(net.TCPAddr) }
