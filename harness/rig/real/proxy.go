package real

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"zeyrho/harness/util/ports"
	"zeyrho/harness/util/socket"
)

// Proxy is a link between clients and a server that the harness can break. It listens on a loopback
// address of its own and carries bytes to and from its backend. Its own address never changes; the
// backend's may.
//
// Invariants:
//   - Bytes arrive in order, whole and once, unless the connection is broken or Flip was called.
//   - An order to the proxy holds from the moment the call returns, for old connections and, except
//     for Forget, for new ones. (A chunk that is already being written still goes out.)
//   - Once Close has returned, no goroutine and no connection is left.
//
// A Proxy is safe for use by several goroutines.
type Proxy struct {
	addr    string
	release context.CancelFunc // ends the reservation of addr
	wg      sync.WaitGroup

	mu        sync.Mutex
	listener  net.Listener // nil while cut
	backend   string
	links     map[*link]bool
	ways      [2]way
	changed   chan struct{} // closed and replaced whenever there are new orders
	drop      drop
	detention *detention // nil unless a message must be held back
	counts    Counts
	closed    bool
}

// Counts records what has happened on a link so far.
type Counts struct {
	Dropped  int      // replies that DropReply has lost
	Broken   int      // connections that BreakAfter has broken
	Flipped  int      // bytes that were delivered with a bit flipped
	Carried  [2]int64 // bytes that were delivered, in each direction
	accepted int      // see Proxy.Accepted
}

// drop describes which replies to lose.
type drop struct {
	left    int
	methods []string
}

// Proxy opens a proxy in front of backend, a host:port on loopback. If backend is empty, the proxy
// breaks every connection at once until SetBackend is called.
func (w *World) Proxy(backend string) (*Proxy, error) {
	p := &Proxy{links: make(map[*link]bool), changed: make(chan struct{})}
	if err := p.SetBackend(backend); err != nil {
		return nil, err
	}
	// A link that is cut does not listen. Without a reservation, another run could get its port, and its messages.
	var reserved context.Context
	reserved, p.release = context.WithCancel(context.Background())
	err := w.own(p, func() (err error) {
		if p.addr, err = ports.Reserve(reserved); err != nil {
			return err
		}
		return p.listen()
	})
	if err != nil {
		p.release()
		return nil, fmt.Errorf("open a proxy: %w", err)
	}
	return p, nil
}

// listen is called with mu held, or before p is shared.
func (p *Proxy) listen() error {
	l, err := net.Listen("tcp", p.addr)
	if err != nil {
		return err
	}
	p.listener = l
	p.wg.Go(func() { p.accept(l) })
	return nil
}

func (p *Proxy) accept(l net.Listener) {
	for {
		client, err := l.Accept()
		if err != nil {
			return // closed
		}
		p.mu.Lock()
		if p.closed || p.listener != l {
			socket.Reset(client.(*net.TCPConn))
		} else {
			p.serve(client.(*net.TCPConn))
		}
		p.mu.Unlock()
	}
}

// Dial connects to the proxy from within this program, which costs much less than a socket. Like a *net.TCPConn,
// the connection has the methods CloseWrite and SetLinger. A write returns once the proxy has taken its bytes.
func (p *Proxy) Dial() (net.Conn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || p.listener == nil {
		return nil, &net.OpError{Op: "dial", Net: "pipe", Err: syscall.ECONNREFUSED}
	}
	ours, theirs := socket.Pipe()
	p.serve(ours)
	return theirs, nil
}

// serve begins to carry a new connection. It is called with mu held.
func (p *Proxy) serve(client socket.Conn) {
	k := &link{p: p, client: client}
	k.ctx, k.cancel = context.WithCancel(context.Background())
	p.links[k] = true
	p.counts.accepted++
	p.wg.Go(k.run)
}

// Addr returns the host:port that clients connect to.
func (p *Proxy) Addr() string { return p.addr }

// URL returns the address as a URL, without a trailing slash.
func (p *Proxy) URL() string { return "http://" + p.addr }

// SetBackend sets where new connections go, for when a server has restarted on another port. Open
// connections keep their backend.
func (p *Proxy) SetBackend(addr string) error {
	host, _, err := net.SplitHostPort(addr)
	if addr != "" && (err != nil || !net.ParseIP(host).IsLoopback()) {
		return fmt.Errorf("proxy to %q: not a port on a loopback address", addr)
	}
	p.change(func() { p.backend = addr })
	return nil
}

// change calls what with mu held, then wakes whoever is waiting for a change.
func (p *Proxy) change(what func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	what()
	close(p.changed)
	p.changed = make(chan struct{})
}

// Pass ends every disturbance. After a Cut it may fail, because another program may have taken the
// port.
func (p *Proxy) Pass() (err error) {
	p.change(func() {
		p.ways, p.drop = [2]way{}, drop{}
		if !p.closed && p.listener == nil {
			err = p.listen()
		}
	})
	if err != nil {
		return fmt.Errorf("restore a link that was cut: %w", err)
	}
	return nil
}

// Cut breaks every connection with a reset and refuses new ones, until Pass.
func (p *Proxy) Cut() {
	p.mu.Lock()
	if p.listener != nil {
		p.listener.Close()
		p.listener = nil
	}
	p.mu.Unlock()
	p.Break()
}

// Break breaks every connection with a reset. New ones are welcome.
func (p *Proxy) Break() {
	p.mu.Lock()
	links := slices.Collect(maps.Keys(p.links))
	p.mu.Unlock()
	for _, k := range links {
		k.drop()
	}
}

// Forget makes the open connections go dead for good, like a firewall that has lost its table.
// Nothing gets through, and neither end hears that the other has hung up. New connections are
// welcome. Forget returns the number of connections affected.
func (p *Proxy) Forget() (gone int) {
	p.change(func() {
		for k := range p.links {
			k.forgotten = true
			gone++
		}
	})
	return gone
}

// Freeze stops the bytes in the given directions, or in both if none is given. Connections are
// accepted and stay open, but nothing arrives until Pass. With one direction, this is how a one-way
// cut looks over TCP.
func (p *Proxy) Freeze(directions ...Direction) {
	if len(directions) == 0 {
		directions = []Direction{ToServer, ToClient}
	}
	p.change(func() {
		for _, d := range directions {
			p.ways[d].frozen = true
		}
	})
}

// Blocked reports whether the link is cut, or frozen in a direction.
func (p *Proxy) Blocked() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.listener == nil || p.ways[ToServer].frozen || p.ways[ToClient].frozen
}

// Delay delays every byte in direction d by the given time.
func (p *Proxy) Delay(d Direction, by time.Duration) {
	p.change(func() { p.ways[d].delay = by })
}

// Trickle limits direction d to the given bytes per second. Zero means no limit.
func (p *Proxy) Trickle(d Direction, bytes int) {
	p.change(func() { p.ways[d].rate = bytes })
}

// Flip flips one bit in every n-th byte of each connection in direction d. Zero means none.
func (p *Proxy) Flip(d Direction, n int) {
	p.change(func() { p.ways[d].flip = n })
}

// BreakAfter delivers n more bytes in direction d, then breaks the connection that carried the last
// of them: a message is cut short. This happens once. Zero calls it off.
func (p *Proxy) BreakAfter(d Direction, n int) {
	p.change(func() { p.ways[d].fuse = n })
}

// Counts returns what has happened so far.
func (p *Proxy) Counts() Counts {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.counts
}

// Carried returns how many bytes have been delivered in a direction.
func (p *Proxy) Carried(d Direction) int64 { return p.Counts().Carried[d] }

// Accepted returns how many connections clients have made, even while the link was frozen.
func (p *Proxy) Accepted() int { return p.Counts().accepted }

// pass returns the part of b that arrives in direction d, with any bits flipped, and whether the
// connection breaks after it. before is the number of bytes that the connection has already
// carried.
func (p *Proxy) pass(d Direction, b []byte, before int) (rest []byte, breaks bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w := &p.ways[d]
	if w.fuse > 0 {
		b = b[:min(len(b), w.fuse)]
		w.fuse -= len(b)
		if breaks = w.fuse == 0; breaks {
			p.counts.Broken++
		}
	}
	for i := range b {
		if w.flip > 0 && (before+i+1)%w.flip == 0 {
			b[i] ^= 1 << ((before + i) % 8)
			p.counts.Flipped++
		}
	}
	p.counts.Carried[d] += int64(len(b)) // count them now, before the receiver can ask for the count
	return b, breaks
}

// DropReply loses the next n replies. The proxy waits for each reply, so the server has done the
// work. Then it throws the reply away and breaks the connection with a reset. If methods are given
// ("PUT", "DELETE"), replies to other requests pass and do not count. An n of zero calls it off.
func (p *Proxy) DropReply(n int, methods ...string) {
	p.change(func() { p.drop = drop{left: n, methods: methods} })
}

// takeReply reports whether to lose the reply to a request that began with the given text. If so,
// it counts the loss. It is called with mu held.
func (p *Proxy) takeReply(request string) bool {
	matches := func(method string) bool { return strings.HasPrefix(request, method+" ") }
	if p.drop.left <= 0 || len(p.drop.methods) > 0 && !slices.ContainsFunc(p.drop.methods, matches) {
		return false
	}
	p.drop.left--
	p.counts.Dropped++
	return true
}

// Close cuts the link for good and returns when nothing of it is left.
func (p *Proxy) Close() {
	p.kill()
	p.end()
}

func (p *Proxy) kill() {
	p.change(func() { p.closed = true })
	p.Cut()
}

func (p *Proxy) end() {
	p.wg.Wait()
	p.release()
}
