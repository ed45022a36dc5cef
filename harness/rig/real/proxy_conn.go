package real

import (
	"bytes"
	"context"
	"io"
	"net"
	"sync"
	"time"

	"zeyrho/harness/util/socket"
)

// Direction is one way along a link.
type Direction int

// The two directions.
const (
	ToServer Direction = iota
	ToClient
)

// way describes what happens to bytes in one direction.
type way struct {
	frozen bool
	delay  time.Duration
	rate   int // bytes per second; 0 means no limit
	flip   int // flip a bit in every n-th byte; 0 means never
	fuse   int // bytes that may still pass before a connection breaks; 0 means no limit
}

// look returns the current settings for direction d, and a channel that is closed when they may
// have changed.
func (k *link) look(d Direction) (way, <-chan struct{}) {
	k.p.mu.Lock()
	defer k.p.mu.Unlock()
	w := k.p.ways[d]
	w.frozen = w.frozen || k.forgotten
	return w, k.p.changed
}

func (k *link) isFrozen(d Direction) bool {
	w, _ := k.look(d)
	return w.frozen
}

// link is one connection through a proxy: two ends, and for each direction
// a goroutine that reads and one that writes.
type link struct {
	p      *Proxy
	client socket.Conn
	ctx    context.Context // ends when the link breaks
	cancel context.CancelFunc

	// Guarded by Proxy.mu.
	forgotten bool         // nothing gets through, ever again
	server    *net.TCPConn // nil until dialled
	request   string       // the first bytes of the client's last request
	replied   bool         // whether the server has said anything since
}

// chunk is some bytes on their way. An empty chunk marks the end of the stream.
type chunk struct {
	bytes []byte
	read  time.Time
}

// A link holds up to chunks × chunkSize bytes in each direction.
const (
	chunkSize = 16 << 10
	chunks    = 16
)

func (k *link) run() {
	defer func() {
		k.p.mu.Lock()
		delete(k.p.links, k)
		k.p.mu.Unlock()
	}()
	defer k.drop()
	if !k.dial() {
		return
	}
	var both sync.WaitGroup
	both.Go(func() { k.carry(ToServer, k.client, k.server) })
	both.Go(func() { k.carry(ToClient, k.server, k.client) })
	both.Wait()
}

// dial connects to the backend. If the link is frozen, it first waits for the thaw.
func (k *link) dial() bool {
	if !k.thaw(ToServer) {
		return false
	}
	k.p.mu.Lock()
	backend := k.p.backend
	k.p.mu.Unlock()
	if backend == "" {
		return false
	}
	server, err := (&net.Dialer{Timeout: 5 * time.Second}).DialContext(k.ctx, "tcp", backend)
	if err != nil {
		return false
	}
	k.p.mu.Lock()
	defer k.p.mu.Unlock()
	k.server = server.(*net.TCPConn)
	if k.ctx.Err() != nil { // drop came too early to see it
		socket.Reset(k.server)
	}
	return k.ctx.Err() == nil
}

// drop breaks both connections. It uses a reset, so that nobody mistakes it for the polite end of a
// stream.
func (k *link) drop() {
	k.cancel()
	socket.Reset(k.client)
	k.p.mu.Lock()
	defer k.p.mu.Unlock()
	if k.server != nil {
		socket.Reset(k.server)
	}
}

// carry moves bytes in one direction until the stream ends or the link breaks.
func (k *link) carry(d Direction, from, to socket.Conn) {
	queue := make(chan chunk, chunks)
	var reading sync.WaitGroup
	reading.Go(func() {
		defer close(queue)
		k.read(d, from, queue)
	})
	if !k.write(d, to, queue) {
		k.drop()
	}
	reading.Wait()
}

func (k *link) read(d Direction, from socket.Conn, queue chan<- chunk) {
	buf := make([]byte, chunkSize)
	for {
		n, err := from.Read(buf)
		isReset := n == 0 && err != io.EOF
		if isReset && !k.isFrozen(d) {
			return // the link breaks once the bytes before the reset have arrived
		}
		if isReset || n > 0 && k.saw(d, buf[:n]) {
			k.outlast()
			k.drop()
			return
		}
		if d == ToServer {
			if order := k.p.takeDetention(n); order != nil {
				k.detain(order, buf[:n], queue)
				return
			}
		}
		if !k.put(queue, chunk{bytes.Clone(buf[:n]), time.Now()}) || n == 0 {
			return
		}
	}
}

// outlast blocks until a forgotten link is broken, so that one end never learns that the other has
// hung up.
func (k *link) outlast() {
	k.p.mu.Lock()
	forgotten := k.forgotten
	k.p.mu.Unlock()
	if forgotten {
		<-k.ctx.Done()
	}
}

func (k *link) put(queue chan<- chunk, c chunk) bool {
	select {
	case queue <- c:
		return true
	case <-k.ctx.Done():
		return false
	}
}

// saw notes how a request begins and reports whether b is a reply that must be lost. It assumes
// that the client's first bytes after the server's last begin a new request. That holds as long as
// clients wait for replies, as HTTP/1.1 clients do.
func (k *link) saw(d Direction, b []byte) (lose bool) {
	k.p.mu.Lock()
	defer k.p.mu.Unlock()
	if d == ToServer && (k.request == "" || k.replied) {
		k.request, k.replied = string(b[:min(len(b), 16)]), false
	}
	begins := d == ToClient && !k.replied && !isInterim(b) // the start of a reply, not the rest of one
	if begins {
		k.replied = true
	}
	return begins && k.p.takeReply(k.request)
}

// isInterim reports whether b is nothing but an interim answer, such as 100 Continue. The server's work is
// still to be done then.
func isInterim(b []byte) bool {
	_, rest, isWhole := bytes.Cut(b, []byte("\r\n\r\n"))
	return bytes.HasPrefix(b, []byte("HTTP/1.1 1")) && isWhole && len(rest) == 0
}

// write delivers chunks according to the proxy's orders. It reports whether it reached the end of
// the stream.
func (k *link) write(d Direction, to socket.Conn, queue <-chan chunk) bool {
	written := 0
	for c := range queue {
		if !k.until(d, c.read, func(w way) time.Duration { return w.delay }) {
			return false
		}
		if len(c.bytes) == 0 {
			return to.CloseWrite() == nil
		}
		for rest := c.bytes; len(rest) > 0; {
			n, ok := k.piece(d, to, rest, written)
			if !ok {
				return false
			}
			rest, written = rest[n:], written+n
		}
	}
	return false
}

// piece writes as much of b as a trickle allows at once, then waits for as long as those bytes
// should take. written is the number of bytes that went before b.
func (k *link) piece(d Direction, to socket.Conn, b []byte, written int) (int, bool) {
	if !k.thaw(d) {
		return 0, false
	}
	w, _ := k.look(d)
	if w.rate > 0 {
		b = b[:min(len(b), max(1, w.rate/20))]
	}
	b, breaks := k.p.pass(d, b, written)
	_, err := to.Write(b)
	if err != nil || breaks {
		return 0, false
	}
	if w.rate == 0 {
		return len(b), true
	}
	pause := time.Duration(len(b)) * time.Second / time.Duration(w.rate)
	return len(b), k.until(d, time.Now(), func(now way) time.Duration {
		if now.rate != w.rate {
			return 0
		}
		return pause
	})
}

// thaw waits until direction d is not frozen. It returns false if the link breaks first.
func (k *link) thaw(d Direction) bool {
	return k.until(d, time.Time{}, func(way) time.Duration { return 0 })
}

// until waits until howLong has passed since start and direction d is not frozen. It calls howLong
// again whenever the proxy's orders change. It returns false if the link breaks.
func (k *link) until(d Direction, start time.Time, howLong func(way) time.Duration) bool {
	for {
		w, changed := k.look(d)
		left := time.Until(start.Add(howLong(w)))
		if w.frozen {
			left = time.Hour
		}
		if left <= 0 {
			return true
		}
		select {
		case <-time.After(left):
		case <-changed:
		case <-k.ctx.Done():
			return false
		}
	}
}
