package main

import (
	"fmt"
	"strings"
)

// ExecuteAnywhere passes a command on to the leader if this node does not lead. The leader
// calls Execute, so a command is never passed on twice.
func (n *Node) ExecuteAnywhere(cmd Command) Result {
	result := n.Execute(cmd)
	if result.Status != NotLeader {
		return result
	}
	addr, known := n.leaderAddr()
	if !known {
		return result
	}
	var theirs Result
	if !rpc(addr, "Forward", cmd, &theirs) {
		return Result{Status: Unknown} // it may have arrived
	}
	return theirs
}

// leaderAddr returns the address of the current term's leader, if this node has heard from it.
func (n *Node) leaderAddr() (addr string, known bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.leaderID == 0 {
		return "", false
	}
	for peer := range strings.SplitSeq(env("PEERS"), ",") {
		if addr, ok := strings.CutPrefix(peer, fmt.Sprint(n.leaderID, "=")); ok {
			return addr, true
		}
	}
	return "", false
}
