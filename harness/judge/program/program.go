// Package program starts a reader's store, and waits until it is ready.
//
// This is the only way to start one. The judge's tests, the launcher and the pages' listings all use it,
// so a store that starts for one of them starts for all. docs/protocol.md says what the store is told.
package program

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/ports"
	"zeyrho/harness/util/slicesx"
)

// Config says how to start a store.
type Config struct {
	Command    []string      // see Command.Prepare
	Subreaper  []string      // see real.Spec.Keeper; may be nil
	FirstStart time.Duration // how long the first start may take; 0 means ten minutes, unless it stalls
	Tell       func(Notice)  // called during a long wait, and with the zero Notice afterwards; may be nil
}

// Notice tells the reader what the judge is waiting for.
type Notice struct {
	Text string
	Kind NoticeKind
}

// NoticeKind says how much a Notice matters.
type NoticeKind int

// The kinds of notice.
const (
	Passing  NoticeKind = iota // the progress bar shows it
	Progress                   // likewise; it says how far a test has come
	Warning                    // it stays on the screen
)

// Program is a store, and what its starts have shown so far. It is safe for concurrent use.
type Program struct {
	Config
	hurried    bool // see Hurried
	peerPort   peerPortProbe
	ownsServer atomic.Bool // true once the server has been found among the command's processes
	warned     *sync.Map   // the warnings that have been given, as keys; Hurried shares it

	mu        sync.Mutex
	startTime time.Duration // how long a start takes, as a moving average; 0 until that is known
}

// New returns a program that has not been started yet.
func New(c Config) *Program {
	if c.Tell == nil {
		c.Tell = func(Notice) {}
	}
	return &Program{Config: c, warned: new(sync.Map)}
}

// Hurried returns the same program for a caller that must talk to a node before its first timer runs out. Await
// then waits only for the node's ports. What those starts show does not reach p.
func (p *Program) Hurried() *Program {
	return &Program{Config: p.Config, hurried: true, warned: p.warned, startTime: p.Slack() / 2}
}

// Slack is the extra time that the store gets: twice the usual time for a start, since the next start may take
// longer. It is 0 until the store has started.
func (p *Program) Slack() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return 2 * p.startTime
}

// defaultFirstStart is how long the first start may take by default: the program may have to be compiled.
const defaultFirstStart = 10 * time.Minute

// StartLimit returns how long the next start may take.
func (p *Program) StartLimit() time.Duration {
	if p.Slack() > 0 {
		return p.laterStartLimit()
	}
	return cmp.Or(p.FirstStart, defaultFirstStart)
}

func (p *Program) laterStartLimit() time.Duration { return 2*readyLimit + 5*p.Slack() }

// Node is one copy of the program: a single server, or a node of a cluster.
type Node struct {
	Name  string
	Dir   string
	ID    int            // its number among its peers
	Peers map[int]string // the addresses at which it reaches the other nodes; empty for a single server
	Env   []string       // further variables

	// Port is its PORT. 0 means a new one for every start, so that the store need not know how to reuse a
	// port that the system still remembers.
	Port int
	// IsIsolated reports whether it can reach no running peer. nil means that it cannot.
	IsIsolated func() bool
	// Untouched makes Await send it no request, since even a read may go into its log.
	Untouched bool

	// Addr and PeerAddr are where its latest start listens for clients and for peers. Spec sets them, and
	// Await corrects PeerAddr if the node has only one port.
	Addr, PeerAddr string

	starts int
	began  time.Time // when the latest start began
}

// unbufferedPythonEnv makes Python print at once. Into a pipe it prints in blocks, and kill -9 loses the last.
const unbufferedPythonEnv = "PYTHONUNBUFFERED=1"

// pythonStacksEnv makes any Python program answer real.Process.Stacks.
const pythonStacksEnv = "PYTHONFAULTHANDLER=1"

// Spec describes the next start of n. Start that process at once, and then call Await. The ports stay reserved
// until ctx ends.
func (p *Program) Spec(ctx context.Context, n *Node) (spec real.Spec, err error) {
	if err := os.MkdirAll(n.Dir, 0o755); err != nil {
		return spec, err
	}
	n.Addr = fmt.Sprint("127.0.0.1:", n.Port)
	if n.Port == 0 {
		if n.Addr, err = ports.Reserve(ctx); err != nil {
			return spec, err
		}
	}
	env := []string{fmt.Sprint("PORT=", portOf(n.Addr)), "DIR=" + n.Dir, unbufferedPythonEnv, pythonStacksEnv}
	if len(n.Peers) > 0 {
		if n.PeerAddr, err = ports.Reserve(ctx); err != nil {
			return spec, err
		}
		env = append(env, fmt.Sprint("PEER_PORT=", portOf(n.PeerAddr)), fmt.Sprint("ID=", n.ID), "PEERS="+n.peerList())
	}

	n.starts, n.began = n.starts+1, time.Now()
	return real.Spec{Name: n.Name, Path: p.Command[0], Args: p.Command[1:], Env: append(env, n.Env...), Keeper: p.Subreaper, Port: portOf(n.Addr)}, nil
}

// Waited returns how long ago the latest start of n began.
func (n *Node) Waited() time.Duration { return time.Since(n.began) }

func (n *Node) peerList() string {
	list := slicesx.Map(slices.Sorted(maps.Keys(n.Peers)), func(peer int) string { return fmt.Sprintf("%d=%s", peer, n.Peers[peer]) })
	return strings.Join(list, ",")
}

// portOf returns the port of an address that Spec has made.
func portOf(addr string) int {
	_, text, _ := net.SplitHostPort(addr)
	port, _ := strconv.Atoi(text)
	return port
}
