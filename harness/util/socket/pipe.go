package socket

import (
	"errors"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"time"
)

// pipeEnd is a Conn in memory. It has a net.Pipe for each direction, since a single one cannot be half closed.
type pipeEnd struct {
	net.Conn // for reading
	out      net.Conn
	other    *pipeEnd

	resets   atomic.Bool // see SetLinger
	hasEnded atomic.Bool // its stream has ended in good order, which a later reset does not undo
}

// Pipe returns the two ends of a connection in memory. A write returns once the other end has read its bytes.
func Pipe() (Conn, Conn) {
	a, b := new(pipeEnd), new(pipeEnd)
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

func (e *pipeEnd) Close() error { return errors.Join(e.CloseWrite(), e.Conn.Close()) }

// SetLinger with 0 makes Close a reset, as it does for TCP.
func (e *pipeEnd) SetLinger(seconds int) error {
	e.resets.Store(seconds == 0)
	return nil
}

func (e *pipeEnd) SetWriteDeadline(t time.Time) error { return e.out.SetWriteDeadline(t) }

func (e *pipeEnd) SetDeadline(t time.Time) error {
	return errors.Join(e.SetReadDeadline(t), e.SetWriteDeadline(t))
}
