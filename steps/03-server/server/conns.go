package server

import (
	"container/list"
	"context"
	"net"
	"net/http"
	"sync"
)

// conns keeps the number of connections within its limit. At the limit, a new connection is
// still accepted, and the connection that has kept us waiting longest is closed. Refusing
// the new connection would be simpler, but then a thousand clients that connect and send nothing
// would lock everybody out.
//
// Invariants:
//   - The number of connections never exceeds the limit.
//   - The list cs.line holds each connection once. Connections that wait for their client (to
//     complete a request or to take an answer) are in the order in which they began to
//     wait.
//   - A connection is never closed to make room while the store is working on its request.
type conns struct {
	limit   int
	mu      sync.Mutex
	members map[net.Conn]*list.Element
	line    *list.List // one *member for each connection, sorted so that the longest-waiting connection is first
}

type member struct {
	conn    net.Conn
	serving int  // how many of this connection's requests the store is working on; can exceed 1, since middleware can split a request
	quiet   bool // whether the connection is idle, or has sent only part of a request's header
}

func newConns(limit int) *conns {
	return &conns{limit: limit, members: make(map[net.Conn]*list.Element), line: list.New()}
}

// changed records that c has entered a new state; it is net/http's ConnState hook. A connection counts
// as new or idle until the whole header of a request has arrived, even while the header is trickling in.
func (cs *conns) changed(c net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		cs.admit(c)
	case http.StateActive, http.StateIdle:
		cs.note(c, func(m *member) { m.quiet = state == http.StateIdle })
	default:
		cs.mu.Lock()
		defer cs.mu.Unlock()
		cs.remove(c)
	}
}

// serving records that the store is working on a request of c, so that c is not closed to make room.
func (cs *conns) serving(c net.Conn) { cs.note(c, func(m *member) { m.serving++ }) }

// served records that the store has finished a request of c. Once c has no other request in the store,
// the server is waiting for the client to read the response, so c may be closed to make room.
func (cs *conns) served(c net.Conn) { cs.note(c, func(m *member) { m.serving-- }) }

// note applies the given function to the state of connection c, and moves c to the back of cs.line, so that c
// is the last to be closed to make room. It does nothing if c is already closed.
func (cs *conns) note(c net.Conn, change func(*member)) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if at := cs.members[c]; at != nil {
		change(at.Value.(*member))
		cs.line.MoveToBack(at)
	}
}

// admit starts tracking the new connection c. At the connection limit, it first closes another connection.
func (cs *conns) admit(c net.Conn) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if len(cs.members) >= cs.limit {
		cs.closeOldest()
	}
	cs.members[c] = cs.line.PushBack(&member{conn: c, quiet: true})
}

// closeOldest closes the connection that has waited longest for its client. It skips connections that have a
// request in the store. It always finds one to close, because Config.InFlight is less than Config.Connections.
func (cs *conns) closeOldest() {
	for at := cs.line.Front(); at != nil; at = at.Next() {
		if m := at.Value.(*member); m.serving == 0 {
			cs.cut(m.conn)
			return
		}
	}
}

// closeQuiet closes the connections that are idle, or have sent only part of a request's header.
func (cs *conns) closeQuiet() {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for c, at := range cs.members {
		if at.Value.(*member).quiet {
			cs.cut(c)
		}
	}
}

func (cs *conns) cut(c net.Conn) {
	cs.remove(c)
	c.Close()
}

func (cs *conns) remove(c net.Conn) {
	if at := cs.members[c]; at != nil {
		cs.line.Remove(at)
		delete(cs.members, c)
	}
}

func (cs *conns) count() int {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return len(cs.members)
}

// unanswered counts the connections whose request has not been answered yet. A request counts
// once its header has arrived, even if its body has not.
func (cs *conns) unanswered() (n int) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for _, at := range cs.members {
		if !at.Value.(*member).quiet {
			n++
		}
	}
	return n
}

type connKey struct{}

// withConn is net/http's ConnContext hook. It stores c in the context, where connOf finds it.
func withConn(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, c)
}

func connOf(r *http.Request) net.Conn { return r.Context().Value(connKey{}).(net.Conn) }
