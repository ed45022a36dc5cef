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

// frame is a post, and its checksum. TCP has one, too, but that is made anew by every box that takes
// the stream apart.
type frame struct {
	Sum  uint32
	Post []byte
}

type post struct {
	Sender
	To       node.ID
	Messages []any
}

// Serve hears other nodes at l, until that is closed.
func (t *Transport) Serve(l net.Listener) {
	for {
		switch conn, err := l.Accept(); {
		case err == nil:
			go t.hear(conn)
		case errors.Is(err, net.ErrClosed):
			return
		default: // too many files are open
			time.Sleep(10 * time.Millisecond)
		}
	}
}

func (t *Transport) hear(conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(t.ctx, func() { conn.Close() })()
	in := &io.LimitedReader{R: conn}
	for frames, wait := cbor.NewDecoder(in), patience; ; wait = 2 * time.Minute { // a node has something to say when it calls
		conn.SetDeadline(time.Now().Add(wait))
		in.N = 16 << 20 // no frame is so long
		var f frame
		if frames.Decode(&f) != nil { // most likely it speaks HTTP
			fmt.Fprint(conn, "HTTP/1.1 404 Not Found\r\n\r\nthis port is for the other nodes of the cluster; clients have another one\n")
			return
		}
		refusal := t.receive(f)
		cbor.NewEncoder(conn).Encode(refusal) // if this fails, so does the next Decode
		if refusal != "" {
			return
		}
	}
}

// receive takes the messages of a post, or returns what is wrong with it.
func (t *Transport) receive(f frame) (refusal string) {
	var in post
	err := t.decoder.Unmarshal(f.Post, &in)
	switch {
	case err != nil || in.Self == 0 || len(in.URL)+len(in.Address) > 4<<10 || f.Sum != crc32.ChecksumIEEE(f.Post):
		t.note(in.Self, func(p *peer) { p.Corrupt++ })
		return "this is not what a node has sent; if it happens again, look for a bad line or box"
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
			taken++ // another edition may know more kinds
		}
	}
	t.note(in.Self, func(p *peer) { p.Received, p.Dropped = p.Received+taken, p.Dropped+len(in.Messages)-taken })
	return ""
}
