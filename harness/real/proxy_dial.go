package real

import (
	"errors"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"time"
)

// Dial connects to the proxy from within this program, which costs much less than a socket. Like a *net.TCPConn,
// the connection has the methods CloseWrite and SetLinger. A write returns once the proxy has taken its bytes.
func (p *Proxy) Dial() (net.Conn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || p.listener == nil {
		return nil, &net.OpError{Op: "dial", Net: "pipe", Err: syscall.ECONNREFUSED}
	}
	ours, theirs := newPipe()
	p.serve(ours)
	return theirs, nil
}

// conn is what a link needs of a *net.TCPConn.
type conn interface {
	net.Conn
	CloseWrite() error
	SetLinger(seconds int) error
}

// pipeEnd is a conn in memory. It has a net.Pipe for each direction, since a single one cannot be half closed.
type pipeEnd struct {
	net.Conn // for reading
	out      net.Conn
	other    *pipeEnd

	resets   atomic.Bool // see SetLinger
	hasEnded atomic.Bool // its stream has ended in good order, which a later reset does not undo
}

func newPipe() (a, b *pipeEnd) {
	a, b = new(pipeEnd), new(pipeEnd)
	a.other, b.other = b, a
	a.Conn, b.out = net.Pipe()
	b.Conn, a.out = net.Pipe()
	return a, b
}

func (e *pipeEnd) Read(b []byte) (int, error) {
	n, err := e.Conn.Read(b)
	if errors.Is(err, io.EOF) && e.other.resets.Load() && !e.other.hasEnded.Load() {
		err = &net.OpError{Op: "read", Net: "pipe", Err: syscall.ECONNRESET}
	}
	return n, err
}

func (e *pipeEnd) Write(b []byte) (int, error) {
	if len(b) == 0 { // a net.Pipe would pass that on as an empty read, which no socket does
		return 0, nil
	}
	return e.out.Write(b)
}

func (e *pipeEnd) CloseWrite() error {
	if !e.resets.Load() {
		e.hasEnded.Store(true)
	}
	return e.out.Close()
}

func (e *pipeEnd) Close() error { return errors.Join(e.out.Close(), e.Conn.Close()) }

// SetLinger with 0 makes Close a reset, as it does for TCP.
func (e *pipeEnd) SetLinger(seconds int) error {
	e.resets.Store(seconds == 0)
	return nil
}

func (e *pipeEnd) SetWriteDeadline(t time.Time) error { return e.out.SetWriteDeadline(t) }

func (e *pipeEnd) SetDeadline(t time.Time) error {
	return errors.Join(e.SetReadDeadline(t), e.SetWriteDeadline(t))
}
