// Package memnet is a network in memory, with which a test of servers and timeouts gives the same result on a
// slow machine.
//
// It runs in the virtual time of testing/synctest, which passes only while every goroutine waits. A goroutine
// that waits for a socket stops that clock, so this package has a network in memory. Its addresses look like those
// of the loopback interface, and all tests of a program share them.
package memnet

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// Test runs test in virtual time. After its clean-ups, what is left of its goroutines has a minute to end.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) })
		test(t)
	})
}

var (
	addresses atomic.Uint32 // how many Address has returned
	listeners sync.Map      // of *listener, by address
)

// Address returns a new HOST:PORT, at which nobody listens.
func Address() string {
	n := addresses.Add(1)
	return fmt.Sprintf("127.%d.%d.%d:7000", byte(n>>16), byte(n>>8), byte(n))
}

// Listen listens at an address that Address has returned. The listener and its connections are closed when the test ends.
func Listen(t *testing.T, address string) net.Listener {
	t.Helper()
	l := &listener{address: net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address))}
	l.changed.L = &l.mu
	if _, taken := listeners.LoadOrStore(address, l); taken {
		t.Fatalf("somebody already listens at %s", address)
	}
	t.Cleanup(l.closeAll)
	return l
}

// Dial is like net.Dialer's DialContext. As with TCP, it does not wait until the connection is accepted.
func Dial(_ context.Context, network, address string) (net.Conn, error) {
	if l, found := listeners.Load(address); found {
		if c := l.(*listener).connect(); c != nil {
			return c, nil
		}
	}
	return nil, &net.OpError{Op: "dial", Net: network, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
}

// Client returns a client that makes a new connection for each request.
func Client() *http.Client {
	// DisableKeepAlives would tell the server, which then hangs up on a refused body before the client has read why.
	return &http.Client{Transport: &http.Transport{DialContext: Dial, MaxIdleConnsPerHost: -1, ExpectContinueTimeout: time.Second}}
}

// Server is like httptest.NewServer. The server is closed when the test ends.
func Server(t *testing.T, h http.Handler) *httptest.Server {
	s := &httptest.Server{Listener: Listen(t, Address()), Config: &http.Server{Handler: h}}
	s.Start()
	t.Cleanup(s.Close)
	return s
}

type listener struct {
	address net.Addr

	mu       sync.Mutex
	changed  sync.Cond
	conns    []*conn // the server's end of every connection so far
	accepted int     // how many of them Accept has returned
	closed   bool
}

// connect returns the client's end of a new connection, or nil if l is closed.
func (l *listener) connect() *conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	client, server := newConn(l.address)
	l.conns = append(l.conns, server)
	l.changed.Broadcast()
	return client
}

func (l *listener) Accept() (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for !l.closed && l.accepted == len(l.conns) {
		l.changed.Wait()
	}
	if l.closed {
		return nil, net.ErrClosed
	}
	l.accepted++
	return l.conns[l.accepted-1], nil
}

// Close leaves the accepted connections open.
func (l *listener) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	listeners.CompareAndDelete(l.address.String(), l)
	l.closed = true
	for _, c := range l.conns[l.accepted:] {
		c.Close()
	}
	l.changed.Broadcast()
	return nil
}

func (l *listener) closeAll() {
	l.Close()
	for _, c := range l.conns { // nothing is added to a closed listener
		c.Close()
	}
}

func (l *listener) Addr() net.Addr { return l.address }
