//go:build board

package main

import (
	"fmt"
	"iter"
	"slices"
)

// The kinds of call. A node has at most one of each kind under way to each other node.
const (
	voteCall      = "RequestVote"
	entriesCall   = "AppendEntries"
	heartbeatCall = "heartbeat"
)

// call is a message, and later its reply. The function that has sent it waits in rpc, as a coroutine.
type call struct {
	kind           string
	caller, callee *machine
	args           any
	reply          *Reply // nil until the message has arrived
	refusal        string // why the callee would refuse its vote
	place          int    // in the callee's row
	wait           func(struct{}) bool
	resume         func() (struct{}, bool)
}

// calling is the call whose function is running towards rpc.
var calling *call

// spawn takes the place of the small store's go statements. Those that the board reaches ask for votes.
func spawn(send func()) { begin(voteCall, send) }

// begin runs send until it waits for a reply.
func begin(kind string, send func()) {
	c := &call{kind: kind, caller: acting}
	c.resume, _ = iter.Pull(func(yield func(struct{}) bool) { // every call runs to its end, so none needs stopping
		c.wait = yield
		send()
	})
	calling = c
	c.resume()
}

func rpc(addr, _ string, args, reply any) bool {
	c, b := calling, acting.board
	c.callee, c.args = b.machine(addr), args
	b.findPlace(c)
	b.calls = append(b.calls, c)
	c.wait(struct{}{})
	if c.reply != nil {
		*reply.(*Reply) = *c.reply
	}
	return c.reply != nil
}

// findPlace gives a call the first free place in its callee's row.
func (b *board) findPlace(c *call) {
	c.place = 0
	for slices.ContainsFunc(b.calls, func(other *call) bool { return other != c && other.callee == c.callee && other.place == c.place }) {
		c.place++
	}
}

// ends returns the sender and the receiver of the message that is under way.
func (c *call) ends() (from, to *machine) {
	if c.reply != nil {
		return c.callee, c.caller
	}
	return c.caller, c.callee
}

// move returns the move that delivers the message.
func (c *call) move() string {
	from, to := c.ends()
	if c.reply != nil {
		return "deliver " + from.name + " " + to.name + " reply to " + c.kind
	}
	return "deliver " + from.name + " " + to.name + " " + c.kind
}

func (b *board) remove(c *call) {
	b.calls = slices.DeleteFunc(b.calls, func(other *call) bool { return other == c })
}

func (b *board) deliver(c *call) {
	b.say("%s", c.words())
	if c.reply != nil {
		b.remove(c)
		c.caller.turn(func(*Node) { c.resume() })
		return
	}
	c.callee.turn(func(n *Node) {
		switch args := c.args.(type) {
		case AppendEntriesArgs:
			c.reply = new(n.AppendEntries(args))
		case RequestVoteArgs:
			c.reply = new(n.RequestVote(args))
			c.refusal = "your log is behind mine"
			if n.votedFor != 0 && n.votedFor != args.CandidateID {
				c.refusal = fmt.Sprintf("I have voted for n%d", n.votedFor)
			}
		}
	})
	b.remove(c)
	b.calls = append(b.calls, c) // the reply is now the youngest message
}

// drop ends the calls that match, as if they had timed out, and returns them.
func (b *board) drop(matches func(*call) bool) (dropped []*call) {
	for _, c := range slices.Clone(b.calls) {
		if matches(c) {
			b.remove(c)
			c.reply = nil
			c.resume()
			dropped = append(dropped, c)
		}
	}
	return dropped
}

// lose drops the calls that match, and says so.
func (b *board) lose(matches func(*call) bool) {
	for _, c := range b.drop(matches) {
		what := "message"
		if c.kind == voteCall {
			what = "request for a vote"
		}
		b.say("%s's %s gets no answer from %s", c.caller.name, what, c.callee.name)
	}
}

// settle takes the place of the clock. It ends the calls that cannot arrive, and lets each leader send what it would.
func (b *board) settle() {
	b.drop((*call).isIdle)
	for _, m := range b.machines {
		for _, p := range m.node.peers {
			if to := b.machine(p.addr); m.leads() && m.reaches(to) {
				m.keepUp(p, to)
			}
		}
	}
	b.drop(func(c *call) bool { return c.caller.isDown || c.isIdle() })
	b.lose(func(c *call) bool { return !c.caller.reaches(c.callee) })
	for _, c := range b.calls {
		if c.place >= visiblePlaces { // the others stay where the reader has seen them
			b.findPlace(c)
		}
	}
	b.answerClients()
	b.checkLeaders()
}

// keepUp does for one peer what the loops replicate and keepInTouch do at a tick.
func (m *machine) keepUp(p *Peer, to *machine) {
	isUnderWay := func(kind string) bool {
		return slices.ContainsFunc(m.board.calls, func(c *call) bool { return c.caller == m && c.callee == to && c.kind == kind })
	}
	if p.matchIndex < m.log.Last().Index && !isUnderWay(entriesCall) {
		m.turn(func(n *Node) {
			begin(entriesCall, func() {
				n.mu.Lock()
				defer n.mu.Unlock()
				n.sendEntries(p)
			})
		})
	}
	isInStep := to.node.role == follower && to.node.currentTerm == m.node.currentTerm && to.node.commitIndex >= m.node.commitIndex
	if !isInStep && !isUnderWay(heartbeatCall) {
		m.turn(func(n *Node) { begin(heartbeatCall, func() { n.sendHeartbeat(p) }) })
	}
}

// isIdle reports whether c is a heartbeat that would change nothing. It tries the heartbeat on a copy of the follower.
func (c *call) isIdle() bool {
	if c.kind != heartbeatCall {
		return false
	}
	if c.reply != nil {
		return c.reply.Term <= c.caller.node.currentTerm
	}
	defer func() { _ = recover() }() // a heartbeat that causes a panic is not idle
	n := c.callee.node
	twin := &Node{store: NewStore(), log: &Log{slices.Clone(n.log.entries)}, role: n.role, currentTerm: n.currentTerm, commitIndex: n.commitIndex}
	acting = &machine{files: map[string][]byte{}}
	reply := twin.AppendEntries(c.args.(AppendEntriesArgs))
	isUnchanged := twin.role == n.role && twin.currentTerm == n.currentTerm && twin.commitIndex == n.commitIndex
	return isUnchanged && reply.Term <= c.caller.node.currentTerm
}
