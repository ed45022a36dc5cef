package memnet

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// window is how many bytes may be on their way in one direction. With none, as in a net.Pipe, a client
// that is refused before it has finished writing would never read the refusal.
const window = 256 << 10

// conn is one end of a connection.
type conn struct {
	address net.Addr // the server's
	in, out *stream
}

func newConn(address net.Addr) (client, server *conn) {
	up, down := newStream(), newStream()
	return &conn{address, down, up}, &conn{address, up, down}
}

func (c *conn) Read(p []byte) (int, error)  { return c.in.read(p) }
func (c *conn) Write(p []byte) (int, error) { return c.out.write(p) }
func (c *conn) LocalAddr() net.Addr         { return c.address }
func (c *conn) RemoteAddr() net.Addr        { return c.address }

func (c *conn) Close() error {
	c.in.close(&c.in.reader)
	return c.CloseWrite()
}

// CloseWrite is what net/http calls before it hangs up on an unread body.
func (c *conn) CloseWrite() error {
	c.out.close(&c.out.writer)
	return nil
}

func (c *conn) SetDeadline(t time.Time) error {
	c.SetReadDeadline(t)
	return c.SetWriteDeadline(t)
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.in.setDeadline(&c.in.reader, t)
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.out.setDeadline(&c.out.writer, t)
	return nil
}

// stream is one direction of a connection.
type stream struct {
	mu             sync.Mutex
	changed        sync.Cond
	unread         bytes.Buffer
	reader, writer end
}

// end is the state of a stream's reader, or of its writer.
type end struct {
	closed   bool
	deadline time.Time // zero means none
}

// err says why this end can do nothing, or returns nil.
func (e *end) err() error {
	switch {
	case e.closed:
		return net.ErrClosed
	case !e.deadline.IsZero() && !time.Now().Before(e.deadline):
		return os.ErrDeadlineExceeded
	}
	return nil
}

func newStream() *stream {
	s := new(stream)
	s.changed.L = &s.mu
	return s
}

func (s *stream) read(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.reader.err() == nil {
		switch {
		case s.unread.Len() > 0:
			s.changed.Broadcast()
			return s.unread.Read(p)
		case s.writer.closed:
			return 0, io.EOF
		}
		s.wait(&s.reader)
	}
	return 0, s.reader.err()
}

func (s *stream) write(p []byte) (written int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.writer.err() == nil {
		if s.reader.closed {
			return written, syscall.EPIPE
		}
		n := min(len(p)-written, window-s.unread.Len())
		if n > 0 {
			s.unread.Write(p[written : written+n])
			written += n
			s.changed.Broadcast()
		}
		if written == len(p) {
			return written, nil
		}
		s.wait(&s.writer)
	}
	return written, s.writer.err()
}

// wait waits for a change, but not beyond e's deadline. The caller holds s.mu.
func (s *stream) wait(e *end) {
	if !e.deadline.IsZero() {
		defer time.AfterFunc(time.Until(e.deadline), func() { s.change(func() {}) }).Stop()
	}
	s.changed.Wait()
}

func (s *stream) close(e *end)                    { s.change(func() { e.closed = true }) }
func (s *stream) setDeadline(e *end, t time.Time) { s.change(func() { e.deadline = t }) }

// change calls do under the lock, and wakes whoever waits.
func (s *stream) change(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
	s.changed.Broadcast()
}
