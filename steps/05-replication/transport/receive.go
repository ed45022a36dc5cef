package transport

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"reflect"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"

	"zeyrho/steps/05-replication/node"
)

// frame is a post and its checksum. TCP has a checksum too, but every box that takes the stream
// apart computes a new one.
type frame struct {
	Sum  uint32
	Post []byte
}

type post struct {
	Sender
	To       node.ID
	Messages []any
}

// Serve accepts connections from other nodes on l, until l is closed.
func (t *Transport) Serve(l net.Listener) {
	for {
		switch conn, err := l.Accept(); {
		case err == nil:
			go t.hear(conn)
		case errors.Is(err, net.ErrClosed):
			return
		default: // too many open files
			time.Sleep(10 * time.Millisecond)
		}
	}
}

func (t *Transport) hear(conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(t.ctx, func() { conn.Close() })()
	in := &io.LimitedReader{R: conn}
	for frames, wait := cbor.NewDecoder(in), patience; ; wait = 2 * time.Minute { // a node that connects has something to say at once
		conn.SetDeadline(time.Now().Add(wait))
		in.N = 16 << 20 // longer than any frame
		var f frame
		if frames.Decode(&f) != nil { // most likely an HTTP client
			fmt.Fprint(conn, "HTTP/1.1 404 Not Found\r\n\r\nthis port is for the other nodes of the cluster; clients use a different port\n")
			return
		}
		refusal := t.receive(f)
		cbor.NewEncoder(conn).Encode(refusal) // if this fails, so does the next Decode
		if refusal != "" {
			return
		}
	}
}

// receive hands the messages of a post to the node, or returns what is wrong with the post.
func (t *Transport) receive(f frame) (refusal string) {
	var in post
	err := t.decoder.Unmarshal(f.Post, &in)
	switch {
	case err != nil || in.Self == 0 || len(in.URL)+len(in.Address) > 4<<10 || f.Sum != crc32.ChecksumIEEE(f.Post):
		t.note(in.Self, func(p *peer) { p.Corrupt++ })
		return "this is not what a node has sent; if it happens again, look for a bad line or network device"
	case in.Cluster != t.Cluster:
		return fmt.Sprintf("this is a node of cluster %q and %v is one of %.80q: correct the address of %v at %[2]v, or the name of its cluster", t.Cluster, in.Self, in.Cluster, in.To)
	case in.To != t.Self:
		return fmt.Sprintf("this is %v and not %v: correct the address of %[2]v at %v", t.Self, in.To, in.Self)
	case !t.meet(in.Self, in.Address, maxPeers):
		return fmt.Sprintf("%v knows %d nodes already", t.Self, maxPeers)
	}
	t.note(in.Self, func(p *peer) { p.URL, p.LastHeard = in.URL, time.Now() })
	taken := 0
	for _, body := range in.Messages {
		if slices.Contains(t.Kinds, reflect.TypeOf(body)) && t.Receive(node.Message{From: in.Self, To: t.Self, Body: body}, len(f.Post)/len(in.Messages)) {
			taken++ // unknown kinds are dropped: another edition may know more
		}
	}
	t.note(in.Self, func(p *peer) { p.Received, p.Dropped = p.Received+taken, p.Dropped+len(in.Messages)-taken })
	return ""
}
