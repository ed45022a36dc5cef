// Package raft is the event-loop store's Raft, with pipelining.
//
// The goroutine in Run owns all state. In each turn it handles an event, saves what has changed, and only
// then lets messages and answers out. Other goroutines do nothing but carry them.
package raft

import (
	"errors"
	"time"
)

// Time is counted in ticks. A loop that waits for its disk misses some, so it does not blame its leader.
const (
	tick           = 25 * time.Millisecond
	heartbeatTicks = 2
	electionTicks  = 16 // the least; a node waits up to twice as long

	patience = 5 * time.Second // of Submit
)

// A snapshot is taken after this many entries, or once they hold this many bytes more than the last snapshot.
const (
	snapshotEntries = 128
	snapshotBytes   = 512 << 10
)

// The errors of Submit.
var (
	ErrNotLeader = errors.New("not the leader: the command was not accepted")
	ErrUnknown   = errors.New("the command may or may not be committed")
)

// Machine is a deterministic state machine whose answers are of type A. Commands and snapshots are JSON.
type Machine[A any] interface {
	Apply(command []byte) A
	Snapshot() ([]byte, error)
	Restore(snapshot []byte) error
}

// Config describes a node and its surroundings.
type Config struct {
	ID      int      // from 1
	Peers   []string // the addresses of the other nodes
	Disk    Disk
	Records [][]byte // what Disk holds

	// Call sends a request and reports whether a reply came. It must give up by itself.
	Call func(addr, method string, request, reply any) bool
}

type role int

const (
	follower role = iota
	candidate
	leader
)

// call is a request to the loop. The channel has room for its answer.
type call[Q, R any] struct {
	request Q
	reply   chan R
}

// outcome is what became of a command.
type outcome[A any] struct {
	answer A
	err    error
}

// Node is one member of a cluster. Its exported methods may be called from any goroutine.
type Node[A any] struct {
	config Config

	commands  chan call[[]byte, outcome[A]]
	votes     chan call[VoteRequest, Response]
	appends   chan call[AppendRequest, Response]
	snapshots chan call[SnapshotRequest, Response]
	responses chan func() // each handles the response to a request of ours

	// Only the loop may touch the rest.
	log     *storage
	machine Machine[A]
	outbox  []func() // what must wait until the turn's changes are saved

	role         role
	ticksLeft    int // until the next election or, for a leader, the next heartbeat
	commit       int
	applied      int
	appliedBytes int // since the snapshot

	granted   int                     // a candidate's votes
	followers []*progress             // a leader's
	clients   map[int]chan outcome[A] // a leader's, by the index of their entry
}

// New returns a follower. It does nothing until Run is called.
func New[A any](config Config, machine Machine[A]) (*Node[A], error) {
	log, err := load(config.Disk, config.Records)
	if err != nil {
		return nil, err
	}
	config.Records = nil
	return &Node[A]{
		config:    config,
		commands:  make(chan call[[]byte, outcome[A]], 256),
		votes:     make(chan call[VoteRequest, Response]),
		appends:   make(chan call[AppendRequest, Response]),
		snapshots: make(chan call[SnapshotRequest, Response]),
		responses: make(chan func()),
		log:       log,
		machine:   machine,
		commit:    log.snapshot.Index,
		clients:   map[int]chan outcome[A]{},
	}, nil
}

// Submit waits until command has been committed and applied, and returns the machine's answer.
func (n *Node[A]) Submit(command []byte) (answer A, err error) {
	c := call[[]byte, outcome[A]]{command, make(chan outcome[A], 1)}
	n.commands <- c
	select {
	case o := <-c.reply:
		return o.answer, o.err
	case <-time.After(patience):
		return answer, ErrUnknown
	}
}

// RequestVote answers a candidate.
func (n *Node[A]) RequestVote(r VoteRequest) Response { return ask(n.votes, r) }

// AppendEntries answers a leader.
func (n *Node[A]) AppendEntries(r AppendRequest) Response { return ask(n.appends, r) }

// InstallSnapshot answers a leader that no longer has the entries which this node lacks.
func (n *Node[A]) InstallSnapshot(r SnapshotRequest) Response { return ask(n.snapshots, r) }

func ask[Q any](loop chan<- call[Q, Response], request Q) Response {
	c := call[Q, Response]{request, make(chan Response, 1)}
	loop <- c
	return <-c.reply
}

// Run is the event loop. It returns only if the disk or the machine fails, and then the program must end.
func (n *Node[A]) Run() error {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	n.postponeElection()
	if len(n.config.Peers) == 0 {
		n.campaign()
	}
	for {
		if err := n.endTurn(); err != nil {
			return err
		}
		select {
		case <-ticker.C:
			n.onTick()
		case c := <-n.commands:
			n.onCommand(c)
			for range len(n.commands) { // they share one sync
				n.onCommand(<-n.commands)
			}
		case c := <-n.votes:
			n.respond(c.reply, n.onVoteRequest(c.request))
		case c := <-n.appends:
			n.respond(c.reply, n.onAppendRequest(c.request))
		case c := <-n.snapshots:
			n.respond(c.reply, n.onSnapshotRequest(c.request))
		case handle := <-n.responses:
			handle()
		}
	}
}

func (n *Node[A]) onTick() {
	n.ticksLeft--
	switch {
	case n.ticksLeft > 0:
	case n.role == leader:
		n.heartbeat()
	default:
		n.campaign()
	}
}

// endTurn saves the turn's changes, and then acts on them.
func (n *Node[A]) endTurn() error {
	if err := n.log.save(); err != nil {
		return err
	}
	if n.role == leader {
		n.advanceCommit()
		for _, p := range n.followers {
			n.fillPipeline(p)
		}
	}
	for _, release := range n.outbox {
		release()
	}
	n.outbox = nil
	if err := n.apply(); err != nil {
		return err
	}
	return n.compact()
}

func (n *Node[A]) respond(to chan<- Response, r Response) {
	r.Term = n.log.Term
	n.outbox = append(n.outbox, func() { to <- r })
}

// send makes a request at the end of the turn. The loop calls handle with the response, or with
// nil if none came, but only if the term is still the same.
func (n *Node[A]) send(addr, method string, request any, handle func(*Response)) {
	term := n.log.Term
	exchange := func() {
		response := new(Response)
		if !n.config.Call(addr, method, request, response) {
			response = nil
		}
		n.responses <- func() {
			if response != nil {
				n.seeTerm(response.Term)
			}
			if n.log.Term == term {
				handle(response)
			}
		}
	}
	n.outbox = append(n.outbox, func() { go exchange() })
}

// apply brings the machine up to the commit index, and answers the clients.
func (n *Node[A]) apply() error {
	if snapshot := n.log.snapshot; n.applied < snapshot.Index {
		if err := n.machine.Restore(snapshot.Data); err != nil {
			return err
		}
		n.applied, n.appliedBytes = snapshot.Index, 0
	}
	for n.applied < n.commit {
		n.applied++
		command := n.log.at(n.applied).Data
		if len(command) == 0 {
			continue
		}
		n.appliedBytes += len(command)
		answer := n.machine.Apply(command)
		if client, waits := n.clients[n.applied]; waits {
			client <- outcome[A]{answer: answer}
			delete(n.clients, n.applied)
		}
	}
	return nil
}

// compact replaces the applied entries with a snapshot, if there are enough of them.
func (n *Node[A]) compact() error {
	old := n.log.snapshot
	if n.applied-old.Index < snapshotEntries && n.appliedBytes < len(old.Data)+snapshotBytes {
		return nil
	}
	state, err := n.machine.Snapshot()
	if err != nil {
		return err
	}
	n.log.startFrom(Entry{n.applied, n.log.at(n.applied).Term, state})
	n.appliedBytes = 0
	return n.log.save()
}
