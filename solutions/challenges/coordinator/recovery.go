//go:build solution

package main

import (
	"maps"
	"sync"
	"time"
)

// patience is how long a coordinator may be slow. It decides when a group asks, and never what it does.
const patience = 500 * time.Millisecond

var recovering sync.Mutex // held by the one recovery that is under way

// withRecovery returns f, and starts the recovery whenever a request to it meets a lock.
func withRecovery[A any](n *Node, f func(A) Result) func(A) Result {
	return func(args A) Result {
		result := f(args)
		if result.Status == Locked {
			go n.recoverTransactions()
		}
		return result
	}
}

// recoverTransactions ends the transactions that are in doubt here, and still are after a while.
func (n *Node) recoverTransactions() {
	if !recovering.TryLock() {
		return
	}
	defer recovering.Unlock()
	met := n.inDoubt()
	time.Sleep(patience)
	var asking sync.WaitGroup // side by side: a node that is silent costs each question a timeout
	for id, primary := range n.inDoubt() {
		if met[id] == "" { // it was prepared only just now
			continue
		}
		asking.Go(func() {
			if outcome := decide(id, primary); outcome != "" {
				n.Part(toJSON(PartArgs{Do: outcome, ID: id}))
			}
		})
	}
	asking.Wait()
}

// inDoubt returns the primary of each prepared transaction.
func (n *Node) inDoubt() map[string]string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.store.Primaries)
}

// decide returns commit or abort, or "" if the primary does not answer. It does not merely ask,
// because "not so far" would not stay true: it aborts the transaction unless that has committed.
func decide(id, primary string) string {
	switch tell(primary, PartArgs{Do: "abort", ID: id}) {
	case OK:
		return "abort"
	case Superseded:
		return "commit"
	}
	return ""
}
