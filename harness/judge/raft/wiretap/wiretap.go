// Package wiretap relays the messages between a reader's nodes, to observe them and to inject faults.
//
// Each node is given the address of a relay in place of each of its peers. A relay passes requests and
// their final replies on, byte for byte, and tells a raftwatch.Watch about them. It can also lose, delay or repeat a
// single message. It reads them through a mapping.Map. A store that speaks something else is passed through unread.
package wiretap

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/poll"
)

// MessageFate is what happens to one message. The zero MessageFate delivers it at once.
type MessageFate struct {
	Lose        bool            // it never arrives, and the sender's connection breaks
	LoseReply   bool            // it arrives, and the sender's connection breaks
	Abandon     bool            // the sender's connection breaks, but the message stays on its way
	Delay       time.Duration   // how long it waits before it goes on
	Hold        <-chan struct{} // if not nil, it also waits until this is closed
	RepeatAfter time.Duration   // if not 0, a copy follows that much later

	// OnResponse, if not nil, is called once the receiver has responded, readably or not. The response waits for it.
	OnResponse func()
	// OnReply, if not nil, is called with the reply before the sender gets it.
	OnReply func(raftwatch.Reply)
	// OnAwaitedReply, if not nil, is called after OnReply if the sender has not hung up by then.
	OnAwaitedReply func()
}

// Policy chooses the fate of each message. It is called by many goroutines at once.
type Policy func(*raftwatch.Call) MessageFate

// Network is the relays of one cluster. It is safe for concurrent use.
type Network struct {
	*raftwatch.Watch
	ctx           context.Context
	dialect       *Dialect
	samples       *mapping.Samples // nil unless the network is a Sampler's
	policy        atomic.Pointer[Policy]
	forwardPolicy atomic.Pointer[func(to int) MessageFate]
	observer      atomic.Pointer[func(*raftwatch.Call, raftwatch.Reply)]
}

// New returns a network without links. Its listeners and connections are closed when ctx ends.
func New(ctx context.Context, w *raftwatch.Watch, d *Dialect) *Network {
	return &Network{Watch: w, ctx: ctx, dialect: d}
}

// Link opens a relay for the messages from one node to another and returns its address. It passes
// them on through the connections that dial makes, each of which must be an end of a socket.Pipe: see hasEnded.
func (n *Network) Link(from, to int, dial func() (net.Conn, error)) (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(n.ctx, func() { l.Close() })

	go func() {
		for {
			conn, err := l.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err != nil { // out of descriptors, perhaps. The sender's connection waits.
				time.Sleep(10 * time.Millisecond)
				continue
			}
			r := &relay{Network: n, from: from, to: to, dial: dial, sender: n.newStream(conn)}
			go r.run()
		}
	}()
	return l.Addr().String(), nil
}

// MessagesReadable reports whether the nodes have sent messages, and all of them could be read.
func (n *Network) MessagesReadable() bool {
	return n.dialect.known.Load() == dialectOurs && n.Err() == nil
}

// SetPolicy lets p choose the fate of the messages from now on. With nil, all are delivered.
func (n *Network) SetPolicy(p Policy) { n.policy.Store(&p) }

// LoseIf sets a policy that loses the messages that fit, and delivers the others.
func (n *Network) LoseIf(fits func(*raftwatch.Call) bool) {
	n.SetPolicy(func(c *raftwatch.Call) MessageFate { return MessageFate{Lose: fits(c)} })
}

// SetForwardPolicy is SetPolicy for the requests that are not messages, such as a client's request that a follower
// passes on. They are never repeated.
func (n *Network) SetForwardPolicy(p func(to int) MessageFate) { n.forwardPolicy.Store(&p) }

// SetObserver has f called with every message that is answered from now on, whatever the policy. It is
// called by many goroutines at once.
func (n *Network) SetObserver(f func(*raftwatch.Call, raftwatch.Reply)) { n.observer.Store(&f) }

func (n *Network) fateOf(c *raftwatch.Call) MessageFate {
	if p := n.policy.Load(); p != nil && *p != nil {
		return (*p)(c)
	}
	return MessageFate{}
}

func (n *Network) fateOfForwarded(to int) (fate MessageFate) {
	if p := n.forwardPolicy.Load(); p != nil && *p != nil {
		fate = (*p)(to)
	}
	fate.RepeatAfter = 0
	return fate
}

// wait waits for d, and then for hold unless it is nil. It reports whether the network is still open.
func (n *Network) wait(d time.Duration, hold <-chan struct{}) bool {
	if d > 0 {
		poll.Sleep(n.ctx, d)
	}
	if hold != nil {
		select {
		case <-hold:
		case <-n.ctx.Done():
		}
	}
	return n.ctx.Err() == nil
}
