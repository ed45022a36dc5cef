package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/poll"
)

const (
	// readyLimit is how long a store that listens on PORT may take to serve, or to open its PEER_PORT.
	readyLimit = 5 * time.Second
	// slowStart is the time beyond which a first start is taken to have included compiling.
	slowStart = 3 * time.Second
)

// ErrNotOurs is the error of a server that would survive every kill -9, and so pass tests that it was never put to.
var ErrNotOurs = errors.New("the server that listens on PORT is not one of your command's processes, so the judge can neither kill nor pause it. " +
	"Did a build daemon or a container engine start it? Name the server itself as the command, and end the servers that are left")

// Await waits until the process of n is ready. The error says why it is not, in words that can follow "did not start:".
//
// took is how long the start took. It is 0 if that says nothing about later starts: either n is a node that waits
// for a quorum before it listens on PORT, or it is a server whose first start has compiled the program.
func (p *Program) Await(ctx context.Context, n *Node, process *real.Process) (took time.Duration, err error) {
	limit := p.StartLimit()
	open, knocks, err := p.awaitListening(ctx, n, process, limit)
	if err != nil {
		return 0, err
	}
	if open && !p.hurried {
		if err := p.checkOwnProcess(ctx, n, process); err != nil {
			return 0, err
		}
		if len(n.Peers) == 0 && !n.Untouched { // a node of a cluster cannot serve before the others have started
			awaitServing(ctx, n.Addr)
		}
	}
	if open || p.hurried {
		took = p.noteStartTime(n, knocks == 1 && len(n.Peers) > 0)
	}

	switch {
	case len(n.Peers) == 0:
	case p.hurried:
		err = p.peerPort.locate(ctx, n, process, 0, limit)
	default:
		_ = p.peerPort.locate(ctx, n, process, time.Second+p.Slack(), readyLimit) // its clients will show what follows
	}
	return took, err
}

// noteStartTime adds the start that has just ended to the average, and returns how long it counts as. If the node
// was up before anybody looked, as while other nodes were awaited, its start was not slower than usual for all we know.
func (p *Program) noteStartTime(n *Node, wasUp bool) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	took := n.Waited()
	if wasUp && p.startTime > 0 {
		took = min(took, p.startTime)
	}
	if compiled := p.startTime == 0 && n.starts == 1 && took > slowStart; compiled {
		if len(n.Peers) == 0 && !p.hurried {
			return 0 // its next start tells more
		}
		took = slowStart // the other nodes would take a second start for a failure
	}
	p.startTime = (cmp.Or(p.startTime, took) + took) / 2
	return took
}

// awaitListening waits until n accepts connections on its PORT, and says how often it has tried. If it is a node that
// needs a quorum first, open is false and there is no error.
func (p *Program) awaitListening(ctx context.Context, n *Node, process *real.Process, limit time.Duration) (open bool, knocks int, err error) {
	if !p.hurried || p.Slack() == 0 {
		defer p.showProgress()()
	}
	stalled, stopWatching := p.watchStart(portOf(n.Addr), func() effort { return effortOf(n, process) })
	defer stopWatching()
	givenUp := false
	hasChosenLimit := p.Slack() == 0 && p.FirstStart != 0 // the reader has said how long this start may take
	listens := curl.Knock
	if n.Untouched {
		listens = curl.Accepts
	}
	inTime := poll.Until(ctx, limit, func() bool {
		open = listens(n.Addr)
		knocks++
		givenUp = !open && !hasChosenLimit && stalled() >= stallLimit+p.Slack()
		return open || process.Ended() || p.needsQuorum(n) || givenUp
	})
	switch {
	case process.Ended():
		return false, knocks, fmt.Errorf("it %s", DescribeExit(process.Exit()))
	case givenUp, !inTime && ctx.Err() == nil && stalled() >= minStall:
		return false, knocks, StalledError{unheardError(n, process, n.Waited()), len(process.ListensAt()) > 0}
	case !inTime:
		return false, knocks, unheardError(n, process, limit)
	}
	return open, knocks, nil
}

// AwaitPort waits for a node that Await has left waiting for a quorum, and that can reach one now.
func (p *Program) AwaitPort(ctx context.Context, n Node, process *real.Process) error {
	n.IsIsolated = func() bool { return false }
	_, _, err := p.awaitListening(ctx, &n, process, p.laterStartLimit())
	return err
}

// StalledError is the error of a command that does not listen on PORT, is idle, and is not seen to wait for anything.
type StalledError struct {
	error
	ListensElsewhere bool
}

// unheardError says that n does not listen on its PORT, and where it does.
func unheardError(n *Node, process *real.Process, waited time.Duration) error {
	text := fmt.Sprintf("nothing is listening at %s, which is its PORT, after %v", n.Addr, waited.Round(time.Second))
	if addrs := effortOf(n, process).elsewhere; addrs != "" {
		text += ". It must take PORT from its environment and listen there on 127.0.0.1, but your command listens at " + addrs
	} else if len(n.Peers) > 0 && curl.Accepts(n.PeerAddr) {
		text += ". It listens on its PEER_PORT, but that is only for the other nodes: clients use PORT"
	}
	return errors.New(text)
}

// needsQuorum reports whether n seems to wait for the other nodes before it listens on PORT: it
// has had time to start, it listens on PEER_PORT, and it can reach nobody.
func (p *Program) needsQuorum(n *Node) bool {
	if len(n.Peers) == 0 || n.Waited() < time.Second+p.Slack() {
		return false
	}
	return (n.IsIsolated == nil || n.IsIsolated()) && curl.Accepts(n.PeerAddr)
}

// checkOwnProcess returns ErrNotOurs if the server is not among the command's processes.
func (p *Program) checkOwnProcess(ctx context.Context, n *Node, process *real.Process) error {
	isClosed := func() bool { return !curl.Accepts(n.Addr) }
	switch {
	case p.ownsServer.Load():
	case !process.LacksPort():
		p.ownsServer.Store(true)
	case !poll.Until(ctx, time.Second, isClosed): // a server that is exiting loses its files a moment before its port
		return cmp.Or(ctx.Err(), ErrNotOurs)
	}
	return nil
}

// awaitServing waits while a server answers 503. That is part of its start: a Raft node on its own
// listens at once, but it serves only after it has elected itself.
func awaitServing(ctx context.Context, addr string) {
	client := curl.New()
	defer client.Close()
	poll.Until(ctx, readyLimit, func() bool {
		a := client.SendWithin(ctx, time.Second, curl.Ping(), addr)
		return a.Err != nil || a.StatusCode != http.StatusServiceUnavailable
	})
}

// peerPortProbe remembers whether a store's nodes listen for each other on PEER_PORT or on PORT.
type peerPortProbe struct {
	mu      sync.Mutex
	decided bool
	used    bool // true for PEER_PORT
}

// isUsed reports whether the nodes listen on PEER_PORT. It calls probe to find out, unless that is known.
// A probe that was called off decides nothing, since other tests may go on.
func (p *peerPortProbe) isUsed(ctx context.Context, probe func() bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.decided {
		p.used = probe()
		p.decided = ctx.Err() == nil
	}
	return p.used
}

// locate sets n.PeerAddr to the address at which n listens for other nodes. The very first node decides for
// all, and has firstLimit to open its PEER_PORT. If it did, any other node has limit to do so. If that node
// fails to, it is given its PORT, and the error says why.
func (p *peerPortProbe) locate(ctx context.Context, n *Node, process *real.Process, firstLimit, limit time.Duration) (err error) {
	opens := func(limit time.Duration) (open bool) {
		poll.Until(ctx, limit, func() bool {
			open = curl.Accepts(n.PeerAddr)
			return open || process.Ended()
		})
		return open
	}
	switch {
	case !p.isUsed(ctx, func() bool { return opens(firstLimit) }):
	case opens(limit):
		return nil
	case process.Ended():
		err = fmt.Errorf("it %s", DescribeExit(process.Exit()))
	default:
		err = fmt.Errorf("nothing is listening at %s, which is its PEER_PORT, after %v", n.PeerAddr, limit.Round(time.Second))
	}
	n.PeerAddr = n.Addr
	return err
}

// DescribeExit continues "Your node" or "it".
func DescribeExit(e real.Exit) string {
	if e.Signal != 0 {
		return fmt.Sprint("was ", e)
	}
	return e.String()
}
