//go:build solution

package main

import "time"

// appendNoOp gives a new leader an entry of its own term. Once that is committed, so is every
// write that an earlier leader has acknowledged. Its command is empty, and changes nothing.
func (n *Node) appendNoOp() {
	n.log.Append(Entry{Index: n.log.Last().Index + 1, Term: n.currentTerm})
	n.advanceCommitIndex() // a node on its own is a quorum
}

// read answers from the map, once a quorum has confirmed that this node led when the read arrived.
func (n *Node) read(cmd Command) Result {
	n.mu.Lock()
	defer n.mu.Unlock()
	term := n.currentTerm
	n.reads++
	number := n.reads

	giveUp := time.Now().Add(5 * time.Second)
	for n.role == leader && n.currentTerm == term && time.Now().Before(giveUp) {
		upToDate := n.log.At(n.commitIndex).Term == term
		if upToDate && n.confirmed(number) {
			return n.store.Apply(cmd)
		}
		n.askPeers(number)
		n.waitWithoutLock()
	}
	return Result{Status: NotLeader} // not Unknown: a read has changed nothing
}

// confirmed reports whether a quorum has answered a message that left after the given read arrived.
func (n *Node) confirmed(read int) bool {
	nodes := 1 // the leader itself
	for _, p := range n.peers {
		if p.confirmed >= read {
			nodes++
		}
	}
	return nodes >= n.quorum()
}

// askPeers sends extra heartbeats, so that a read need not wait for the regular ones. Each peer has
// at most one under way, and all reads that arrive in the meantime share the next.
func (n *Node) askPeers(read int) {
	for _, p := range n.peers {
		if p.confirmed < read && !p.asked && !p.silent {
			p.asked = true
			go n.sendExtraHeartbeat(p)
		}
	}
}

func (n *Node) sendExtraHeartbeat(p *Peer) {
	n.sendHeartbeat(p)

	n.mu.Lock()
	defer n.mu.Unlock()
	p.asked = false
	close(n.replied) // wakes every read that waits
	n.replied = make(chan struct{})
}

// waitWithoutLock waits for the reply to an extra heartbeat. It returns after a tick at the latest,
// because a read may also be waiting for a commit, or its node may have been deposed.
func (n *Node) waitWithoutLock() {
	replied := n.replied
	n.mu.Unlock()
	select {
	case <-replied:
	case <-time.After(tick):
	}
	n.mu.Lock()
}
