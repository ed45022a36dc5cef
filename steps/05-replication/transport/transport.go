// Package transport answers: how does a node get a message to another one, without being held up
// by it?
//
// By never waiting. Send puts a message into a queue, of which there is one a peer. One goroutine
// a peer posts what has gathered there, and waits for the answer; what is sent meanwhile goes
// next. What finds no room, or is lost on the way, is lost: the protocol above asks again, and
// knows better what is still worth sending.
//
// A connection carries posts one way, in CBOR, and the other way a text for each: why it was refused,
// or nothing. A message in a post has a tag, which is the checksum of the name of its type.
//
// There are no secrets in it: whoever can reach the port can say that they are any node. Real
// systems use TLS, with a certificate at both ends.
package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"maps"
	"math"
	"net"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/fxamacker/cbor/v2"

	"zeyrho/steps/05-replication/node"
)

// Config says who a node is among its peers.
type Config struct {
	Sender
	Kinds   []reflect.Type
	Receive func(m node.Message, size int) bool // must not wait; false: there is no room
	Log     *slog.Logger
}

// Sender is what a node says of itself.
type Sender struct {
	Cluster string // nodes that name another one are refused
	Self    node.ID
	URL     string // where clients reach it
	Address string // where other nodes do, HOST:PORT; "": as they were told
}

// Transport carries messages between nodes.
type Transport struct {
	Config
	ctx     context.Context
	encoder cbor.EncMode
	decoder cbor.DecMode

	mu    sync.Mutex // guards what follows, and all peers
	peers map[node.ID]*peer
}

// peer is another node.
type peer struct {
	Status
	queue chan node.Message
	conn  net.Conn // only run uses it
}

// Status is what is known about a peer. The figures count messages.
type Status struct {
	ID        string    `json:"id"`
	Address   string    `json:"address"`
	URL       string    `json:"url"`      // where clients reach it, as it has said
	Sent      int       `json:"sent"`     // and the peer has answered
	Lost      int       `json:"lost"`     // perhaps: sent, and it has not answered
	Dropped   int       `json:"dropped"`  // no room, here or at the peer's end
	Received  int       `json:"received"` // and our node has taken them
	Corrupt   int       `json:"corrupt"`  // posts from it that were changed on the way
	Buffered  int       `json:"buffered"` // that wait
	LastError string    `json:"last_error"`
	LastHeard time.Time `json:"last_heard"`
}

const (
	maxQueue = 1 << 10
	maxPeers = 64 // whoever reaches the port can say that they are any node
	patience = 3 * time.Second
)

// New returns a transport without peers. Its goroutines end soon after ctx.
func New(ctx context.Context, c Config) *Transport {
	t := &Transport{Config: c, ctx: ctx, peers: map[node.ID]*peer{}}
	tags := cbor.NewTagSet()
	for _, kind := range c.Kinds {
		name := crc32.ChecksumIEEE([]byte(kind.String()))
		if err := tags.Add(cbor.TagOptions{EncTag: cbor.EncTagRequired, DecTag: cbor.DecTagRequired}, kind, uint64(name)); err != nil {
			panic(err) // two kinds have the same name, or tag: one of them would never arrive
		}
	}
	t.encoder, _ = cbor.EncOptions{}.EncModeWithTags(tags)
	t.decoder, _ = cbor.DecOptions{}.DecModeWithTags(tags)
	return t
}

// Set says where a peer hears others; "" is no news. If it says itself that it is elsewhere, it has
// moved there.
func (t *Transport) Set(id node.ID, address string) { t.meet(id, address, math.MaxInt) }

// meet does the same, unless the node is a stranger, and so many others are known.
func (t *Transport) meet(id node.ID, address string, others int) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.peers[id]
	switch {
	case p == nil && len(t.peers) >= others:
		return false
	case id == t.Self || address == "":
		return true
	case p == nil:
		p = &peer{Status{ID: id.String()}, make(chan node.Message, maxQueue), new(net.TCPConn)} // a dead one
		t.peers[id] = p
		go t.run(id, p)
	case p.Address != address:
		p.conn.Close() // it has moved
	}
	p.Address = address
	return true
}

// note changes what is known about a peer, if it is one.
func (t *Transport) note(id node.ID, change func(*peer)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := t.peers[id]; p != nil {
		change(p)
	}
}

// Send puts a message on its way, and never waits.
func (t *Transport) Send(m node.Message) {
	t.note(m.To, func(p *peer) {
		select {
		case p.queue <- m:
		default:
			p.Dropped++
		}
	})
}

// run posts what gathers in the queue of a peer.
func (t *Transport) run(to node.ID, p *peer) {
	for {
		out := post{Sender: t.Sender, To: to}
		for len(out.Messages) == 0 || len(p.queue) > 0 {
			select {
			case m := <-p.queue:
				out.Messages = append(out.Messages, m.Body)
			case <-t.ctx.Done():
				p.conn.Close()
				return
			}
		}
		err := t.deliver(p, out)
		t.count(out, err)
		if err != nil {
			time.Sleep(50 * time.Millisecond)
			for len(p.queue) > 0 { // nobody wants to hear old news
				<-p.queue
			}
		}
	}
}

// count counts the messages of a post as sent or as lost. It logs when losses begin and end.
func (t *Transport) count(out post, err error) {
	t.note(out.To, func(p *peer) {
		wasLosing := p.LastError != ""
		if err == nil {
			p.Sent += len(out.Messages)
			p.LastError = ""
		} else {
			p.Lost += len(out.Messages)
			p.LastError = fmt.Sprintf("%s, where %v should hear other nodes: %v", p.Address, out.To, err)
		}
		if wasLosing != (err != nil) && t.ctx.Err() == nil {
			t.Log.Warn("messages to a peer", "peer", out.To, "are lost", cmp.Or(p.LastError, "no more"))
		}
	})
}

// deliver sends a post on the connection that there is; or on a new one, if that has died.
func (t *Transport) deliver(p *peer, out post) error {
	text, _ := t.encoder.Marshal(out) // numbers and texts always have a form
	if p.ask(text) == nil {
		return nil
	}
	conn, err := net.DialTimeout("tcp", t.Peer(out.To).Address, patience)
	if err != nil {
		return err
	}
	t.note(out.To, func(p *peer) { p.conn = conn })
	return p.ask(text)
}

// ask sends a post, and waits for the answer. It does both itself: an http.Client has two more
// goroutines for that, and to wake them costs more than most messages.
func (p *peer) ask(text []byte) (err error) {
	p.conn.SetDeadline(time.Now().Add(patience + time.Duration(len(text))*8*time.Microsecond)) // a line of 128 KiB a second will do
	refusal := ""
	sent := cbor.NewEncoder(p.conn).Encode(frame{crc32.ChecksumIEEE(text), text})
	answered := cbor.NewDecoder(p.conn).Decode(&refusal) // a peer may refuse before it has read everything
	err = cmp.Or(sent, answered)
	if refusal != "" {
		err = errors.New(refusal)
	}
	if err != nil {
		p.conn.Close() // else the next answer could be to this post
	}
	return err
}

// Status returns what is known about all peers, in the order of their names.
func (t *Transport) Status() []Status {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := []Status{} // in JSON, [] and not null
	for _, id := range slices.Sorted(maps.Keys(t.peers)) {
		t.peers[id].Buffered = len(t.peers[id].queue)
		all = append(all, t.peers[id].Status)
	}
	return all
}

// Peer returns what is known about one, or nothing.
func (t *Transport) Peer(id node.ID) (s Status) {
	t.note(id, func(p *peer) { s = p.Status })
	return s
}
