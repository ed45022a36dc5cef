package main

import "time"

// read answers from the map, once a quorum has confirmed that this node led when the read arrived.
func (n *Node) read(cmd Command) Result {
	n.mu.Lock()
	defer n.mu.Unlock()
	term := n.currentTerm
	n.reads++
	mine := n.reads
	for _, p := range n.peers {
		go n.sendHeartbeat(p)
	}

	giveUp := time.Now().Add(5 * time.Second)
	for n.role == leader && n.currentTerm == term && time.Now().Before(giveUp) {
		upToDate := n.log.At(n.commitIndex).Term == term
		if upToDate && n.confirmed(mine) {
			return n.store.Apply(cmd)
		}
		n.mu.Unlock()
		time.Sleep(time.Millisecond)
		n.mu.Lock()
	}
	return Result{Status: NotLeader}
}

// confirmed reports whether a quorum has answered a message that left after the given read arrived.
func (n *Node) confirmed(read int) bool {
	nodes := 1
	for _, p := range n.peers {
		if p.confirmed >= read {
			nodes++
		}
	}
	return nodes >= n.quorum()
}
