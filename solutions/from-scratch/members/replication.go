package main

import (
	"encoding/json"
	"log"
	"slices"
	"time"
)

const (
	tick      = 10 * time.Millisecond // how often a node looks for something to do
	heartbeat = 50 * time.Millisecond // how long a leader may stay silent

	batchBytes = 256 << 10 // a message is full at this size: it must arrive before its timeout
	minStep    = 64        // the fewest entries that a leader goes back after a refusal
)

type Role int

const (
	follower Role = iota
	candidate
	leader
)

// Peer is what the leader knows about another node.
type Peer struct {
	id         int
	addr       string
	nextIndex  int // the next entry to send it: a guess
	matchIndex int // the last entry known to be on its disk

	refusedAt time.Time // when it last refused a snapshot

	silent bool // whether the last call got no reply

	caughtUp time.Time // when it last confirmed that it had all that was committed
}

type AppendEntriesArgs struct {
	Term         int
	PrevLogIndex int // the entry just before Entries
	PrevLogTerm  int
	Entries      []Entry
	LeaderCommit int
}

type Reply struct {
	Term    int
	Success bool
}

// propose puts a command into the leader's log. Its result comes once it is committed.
func (n *Node) propose(cmd Command) <-chan Result {
	n.mu.Lock()
	defer n.mu.Unlock()
	done := make(chan Result, 1)
	if n.role != leader || n.isOutside() {
		done <- Result{Status: NotLeader}
		return done
	}
	if cmd.Op == "members" {
		if status := n.checkChange(listIn(cmd)); status != OK {
			done <- Result{Status: status}
			return done
		}
	}
	index := n.log.Last().Index + 1
	n.log.Append(Entry{Index: index, Term: n.currentTerm, Command: cmd})
	n.waiting[index] = done
	n.advanceCommitIndex() // a node on its own is a quorum
	return done
}

// replicate sends a follower what it may lack, one message at a time. A silent follower gets
// only heartbeats until it answers one: encoding entries for it on every tick would be wasted work.
func (n *Node) replicate(p *Peer) {
	for range time.Tick(tick) {
		n.mu.Lock()
		if n.role == leader && p.matchIndex < n.log.Last().Index && !p.silent {
			n.sendEntries(p)
		}
		n.mu.Unlock()
	}
}

// sendEntries sends one AppendEntries, and learns from the reply. The caller holds the lock.
func (n *Node) sendEntries(p *Peer) {
	if p.nextIndex <= n.log.First().Index { // what it lacks is no longer in the log
		n.sendSnapshot(p)
		return
	}
	prev := n.log.At(p.nextIndex - 1)
	entries := batch(n.log.From(p.nextIndex))
	args := AppendEntriesArgs{
		Term:         n.currentTerm,
		PrevLogIndex: prev.Index,
		PrevLogTerm:  prev.Term,
		Entries:      entries,
		LeaderCommit: n.commitIndex,
	}
	reply, ok := n.callWithoutLock(p, "AppendEntries", args)
	if !ok {
		return // the next tick tries again
	}
	if !reply.Success { // a wrong guess: go back, twice as far each time. Too far does no harm
		step := minStep + (n.log.Last().Index - prev.Index)
		p.nextIndex = max(1, p.nextIndex-step)
		return
	}
	p.matchIndex = prev.Index + len(entries) // what was sent: the log may have grown since
	p.nextIndex = p.matchIndex + 1
	p.noteSuccess(args.LeaderCommit)
	n.advanceCommitIndex()
}

// batch returns the entries that go into one message: up to the first that makes it full.
func batch(entries []Entry) []Entry {
	size := 0
	for i, e := range entries {
		if size >= batchBytes {
			return entries[:i]
		}
		size += len(toJSON(e))
	}
	return entries
}

// keepInTouch sends heartbeats. It waits for no reply, so a late reply holds up none of them.
func (n *Node) keepInTouch(p *Peer) {
	for range time.Tick(heartbeat) {
		go n.sendHeartbeat(p)
	}
}

// sendHeartbeat tells a follower that its leader is alive, and what is committed.
func (n *Node) sendHeartbeat(p *Peer) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role != leader {
		return
	}
	args := AppendEntriesArgs{Term: n.currentTerm, LeaderCommit: n.commitIndex}
	if p.matchIndex >= n.log.First().Index { // otherwise index 0, which fits every log
		args.PrevLogIndex = p.matchIndex // it may commit only what it is known to have
		args.PrevLogTerm = n.log.At(p.matchIndex).Term
	}
	if reply, ok := n.callWithoutLock(p, "AppendEntries", args); ok && reply.Success {
		p.noteSuccess(args.LeaderCommit)
	}
}

// callWithoutLock lets go of the lock while it waits: a dead peer must not hold up the node.
// It returns with the lock held again, but the node may have changed in the meantime.
func (n *Node) callWithoutLock(p *Peer, name string, args any) (reply Reply, ok bool) {
	term := n.currentTerm
	n.mu.Unlock()
	ok = rpc(p.addr, name, args, &reply)
	n.mu.Lock()
	p.silent = !ok
	n.observe(reply.Term)
	return reply, ok && n.currentTerm == term // a reply to an earlier term means nothing now
}

// AppendEntries runs on a follower. Success means: my disk has your log up to these entries.
func (n *Node) AppendEntries(args AppendEntriesArgs) Reply {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.follow(args.Term) {
		return Reply{Term: n.currentTerm, Success: false}
	}
	if !n.log.Has(args.PrevLogIndex, args.PrevLogTerm) { // a gap, or another leader's entry
		return Reply{Term: n.currentTerm, Success: false}
	}
	if !args.isWellFormed() {
		log.Print("refused entries that are not well formed")
		return Reply{Term: n.currentTerm, Success: false}
	}
	for i, e := range args.Entries { // a message may come late or twice: skip what we have
		if !n.log.Has(e.Index, e.Term) {
			n.log.Truncate(e.Index) // left by a deposed leader, and never committed
			n.log.Append(args.Entries[i:]...)
			break
		}
	}
	lastNew := args.PrevLogIndex + len(args.Entries) // the message vouches for nothing later
	n.commit(min(args.LeaderCommit, lastNew))
	return Reply{Term: n.currentTerm, Success: true}
}

// isWellFormed reports whether the entries are fit for a log. A bad one would outlast every restart.
func (args AppendEntriesArgs) isWellFormed() bool {
	for i, e := range args.Entries {
		if e.Index != args.PrevLogIndex+1+i {
			return false
		}
		if e.Command.Op == "members" && json.Unmarshal(e.Command.Value, new([]int)) != nil {
			return false
		}
	}
	return true
}

// advanceCommitIndex commits the entries that are on a quorum of disks.
func (n *Node) advanceCommitIndex() {
	members, quorum := n.members(), n.quorum()
	for index := n.commitIndex + 1; index <= n.log.Last().Index; index++ {
		copies := 0
		if slices.Contains(members, myID) { // a leader that is removing itself does not count
			copies++
		}
		for _, p := range n.peers {
			if p.matchIndex >= index && slices.Contains(members, p.id) {
				copies++
			}
		}
		// An entry of an earlier term can be overwritten even on a quorum (figure 8 of the
		// Raft paper). It is committed only along with a later entry of this term.
		if copies >= quorum && n.log.At(index).Term == n.currentTerm {
			n.commit(index)
		}
	}
}

// quorum is more than half of the members, so any two quorums have a node in common.
func (n *Node) quorum() int {
	return len(n.members())/2 + 1
}

// commit applies the entries up to index, and answers the clients that wait for them.
func (n *Node) commit(index int) {
	for n.commitIndex < index {
		n.commitIndex++
		result := n.store.ApplyOnce(n.log.At(n.commitIndex).Command)
		if done, ok := n.waiting[n.commitIndex]; ok {
			done <- result
			delete(n.waiting, n.commitIndex)
		}
	}
	n.compact()
}
