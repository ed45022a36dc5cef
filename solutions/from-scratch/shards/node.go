package main

import (
	"sync"
	"time"
)

// Node is one running copy of the store.
type Node struct {
	mu    sync.Mutex // guards everything below
	store *Store
	log   *Log

	commitIndex int                 // entries up to here are on a quorum of disks, and applied
	waiting     map[int]chan Result // clients, by the index of their entry

	role  Role
	peers []*Peer

	currentTerm int       // the latest term that this node has seen; on disk
	votedFor    int       // who has its vote in that term, or 0; on disk
	votes       int       // how many it has received, as a candidate
	deadline    time.Time // when it gives up waiting for a leader

	metStranger bool // whether it has warned of a peer in another group
}

func NewNode() *Node {
	// No replay: the log's last entries may not be committed. A quorum will tell.
	n := &Node{store: NewStore(), log: OpenLog(), waiting: map[int]chan Result{}}
	n.restoreSnapshot()
	for _, addr := range peerAddrs {
		n.peers = append(n.peers, &Peer{addr: addr, nextIndex: n.log.Last().Index + 1})
	}
	n.restoreVote()
	n.resetElectionTimer()
	return n
}

// Execute waits until the command is committed. Reads go through the log too: only a quorum
// can confirm that this node's store is up to date.
func (n *Node) Execute(cmd Command) Result {
	select {
	case result := <-n.propose(cmd):
		return result
	case <-time.After(5 * time.Second):
		return Result{Status: Unknown} // not "failed": the entry is in the log and may yet commit
	}
}
