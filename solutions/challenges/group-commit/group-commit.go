//go:build solution

package main

// proposal is a command that waits for a place in the log.
type proposal struct {
	cmd  Command
	done chan Result
}

// proposals holds the commands that arrive while the lock is held for a sync.
var proposals = make(chan proposal, 1024)

// enqueue takes the place of propose. It needs no lock, so it does not wait for the sync.
func enqueue(cmd Command) <-chan Result {
	p := proposal{cmd, make(chan Result, 1)}
	proposals <- p
	return p.done
}

// appendInGroups gives all the commands that are waiting one sync. It never waits for more:
// whatever has arrived during the last sync is the next group.
func (n *Node) appendInGroups() {
	for first := range proposals {
		n.mu.Lock()
		group := []proposal{first}
		for range len(proposals) {
			group = append(group, <-proposals)
		}
		n.appendGroup(group)
		n.mu.Unlock()
	}
}

// appendGroup is propose for several commands. The caller holds the lock.
func (n *Node) appendGroup(group []proposal) {
	if n.role != leader { // ask now: it may have been deposed while they waited
		for _, p := range group {
			p.done <- Result{Status: NotLeader}
		}
		return
	}
	var entries []Entry
	for i, p := range group {
		index := n.log.Last().Index + 1 + i
		entries = append(entries, Entry{Index: index, Term: n.currentTerm, Command: p.cmd})
		n.waiting[index] = p.done
	}
	n.log.Append(entries...) // one write, and one sync
	n.advanceCommitIndex()
}
