package real

import (
	"bytes"
	"io"
	"sync"
	"time"

	"zeyrho/harness/util/socket"
)

// detention is an order to hold back one message.
type detention struct {
	atLeast  int           // the size of the message, in bytes
	released chan struct{} // closed when it may go on
}

// Detain makes one message very late. It holds back the next piece of at least atLeast bytes that a
// client sends, and breaks the connection on the client's side only. So the client tries again, and
// its later messages overtake the detained message. The server gets the message when release is called.
func (p *Proxy) Detain(atLeast int) (release func()) {
	d := &detention{atLeast: atLeast, released: make(chan struct{})}
	p.change(func() { p.detention = d })
	return sync.OnceFunc(func() {
		p.change(func() { p.detention = nil })
		close(d.released)
	})
}

// takeDetention returns the order to hold back a piece of size bytes, or nil if there is none.
func (p *Proxy) takeDetention(size int) *detention {
	p.mu.Lock()
	defer p.mu.Unlock()
	d := p.detention
	if d == nil || size < d.atLeast {
		return nil
	}
	p.detention = nil
	return d
}

// detain holds back the message that begins with first, and then ends the stream to the server.
func (k *link) detain(d *detention, first []byte, queue chan<- chunk) {
	message := bytes.NewBuffer(bytes.Clone(first))
	k.client.SetReadDeadline(time.Now().Add(20 * time.Millisecond)) // wait for the rest of the message
	io.CopyN(message, k.client, chunks*chunkSize)
	socket.Reset(k.client)

	select {
	case <-d.released:
	case <-k.ctx.Done():
		return
	}
	if k.put(queue, chunk{message.Bytes(), time.Now()}) {
		k.put(queue, chunk{nil, time.Now()})
	}
}
