package raft

import (
	"cmp"
	"slices"
)

const (
	window       = 4         // requests with entries that may be on their way to one follower
	batchEntries = 64        // in one request
	batchBytes   = 256 << 10 // in one request, unless its only entry is larger
)

// progress is what a leader knows about a follower.
//
// The leader probes, one request at a time, until it has found where the logs agree. From then on it
// advances next as it sends, without waiting. A refusal or a loss begins a new round of probing.
type progress struct {
	addr        string
	next, match int

	round     int
	pipelined bool
	inFlight  int  // requests of this round with entries or a snapshot
	resting   bool // nothing is sent before the next heartbeat
}

func (p *progress) probeFrom(next int) {
	*p = progress{addr: p.addr, next: max(next, 1), match: p.match, round: p.round + 1}
}

func (p *progress) hasRoom() bool {
	return !p.resting && (p.inFlight == 0 || p.pipelined && p.inFlight < window)
}

// flight describes a request that is on its way.
type flight struct {
	round      int
	prev, last int // it carries what comes after prev, up to last
}

// lead begins the term with a no-op, whose commit also commits the entries of earlier terms.
func (n *Node[A]) lead() {
	n.role, n.ticksLeft = leader, heartbeatTicks
	noOp := n.extendLog(nil)
	for _, addr := range n.config.Peers {
		n.followers = append(n.followers, &progress{addr: addr, next: noOp})
	}
}

// abdicate lets the clients go: the next leader may commit their entries, or replace them.
func (n *Node[A]) abdicate() {
	for _, client := range n.clients {
		client <- outcome[A]{err: ErrUnknown}
	}
	clear(n.clients)
	n.followers = nil
	n.postponeElection()
}

func (n *Node[A]) onCommand(c call[[]byte, outcome[A]]) {
	if n.role != leader {
		c.reply <- outcome[A]{err: ErrNotLeader}
		return
	}
	n.clients[n.extendLog(c.request)] = c.reply
}

func (n *Node[A]) extendLog(command []byte) (index int) {
	index = n.log.last().Index + 1
	n.log.put(Entry{index, n.log.Term, command})
	return index
}

// advanceCommit counts the leader's whole log, so that must have been saved.
func (n *Node[A]) advanceCommit() {
	matches := []int{n.log.last().Index}
	for _, p := range n.followers {
		matches = append(matches, p.match)
	}
	slices.Sort(matches)
	if index := matches[len(matches)-n.majority()]; index > n.commit && n.log.at(index).Term == n.log.Term {
		n.commit = index
	}
}

// heartbeat sends every follower its next request, which is empty if there is nothing new or no room.
func (n *Node[A]) heartbeat() {
	n.ticksLeft = heartbeatTicks
	for _, p := range n.followers {
		p.resting = false
		if !n.fillPipeline(p) {
			n.sendEntries(p, max(p.next-1, n.log.snapshot.Index), nil)
		}
	}
}

// fillPipeline sends what p lacks, as far as there is room, and reports whether it has sent anything.
func (n *Node[A]) fillPipeline(p *progress) (sent bool) {
	for p.hasRoom() && p.next <= n.log.last().Index {
		if snapshot := n.log.snapshot; p.next <= snapshot.Index {
			p.probeFrom(p.next)
			n.launch(p, p.next-1, snapshot.Index, "InstallSnapshot", SnapshotRequest{n.log.Term, n.config.ID, snapshot})
		} else {
			n.sendEntries(p, p.next-1, batch(n.log.after(p.next-1)))
		}
		sent = true
	}
	return sent
}

// batch returns a copy of as many entries as fit in a request.
func batch(entries []Entry) (fit []Entry) {
	size := 0
	for _, e := range entries[:min(len(entries), batchEntries)] {
		if size += len(e.Data); size > batchBytes && len(fit) > 0 {
			break
		}
		fit = append(fit, e)
	}
	return fit
}

func (n *Node[A]) sendEntries(p *progress, prev int, entries []Entry) {
	request := AppendRequest{n.log.Term, n.config.ID, prev, n.log.at(prev).Term, entries, n.commit}
	n.launch(p, prev, prev+len(entries), "AppendEntries", request)
	if p.pipelined {
		p.next += len(entries)
	}
}

func (n *Node[A]) launch(p *progress, prev, last int, method string, request any) {
	f := flight{p.round, prev, last}
	if last > prev {
		p.inFlight++
	}
	n.send(p.addr, method, request, func(r *Response) { n.onResponse(p, f, r) })
}

// onResponse learns from the response to f, which is nil if none came. Responses arrive in any order.
func (n *Node[A]) onResponse(p *progress, f flight, r *Response) {
	current, loaded := f.round == p.round, f.last > f.prev
	if current && loaded {
		p.inFlight--
	}
	switch {
	case r != nil && r.Success:
		p.match, p.next = max(p.match, f.last), max(p.next, f.last+1)
		p.pipelined = p.pipelined || current
	case !current || f.prev >= p.next: // the leader has gone back already
	case r != nil:
		p.probeFrom(min(n.resumeAt(*r, f.prev), f.prev))
		p.resting = p.next > f.prev // there is no further way back
	case loaded:
		p.probeFrom(max(p.match, f.prev) + 1)
		p.resting = true
	}
}

// resumeAt returns the next index to send to a follower that has refused what comes after prev.
func (n *Node[A]) resumeAt(refusal Response, prev int) int {
	for index := prev; refusal.ConflictTerm > 0 && index >= n.log.snapshot.Index; index-- {
		if n.log.at(index).Term == refusal.ConflictTerm {
			return index + 1
		}
	}
	return cmp.Or(refusal.ConflictIndex, prev)
}
