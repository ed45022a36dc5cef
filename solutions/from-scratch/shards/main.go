package main

import "os"

func main() {
	must(os.Chdir(env("DIR")))
	lockDir()
	n := NewNode()
	n.settleOldFreezes()
	must(n.claim(startedAs()))
	for _, p := range n.peers {
		go n.replicate(p)
		go n.keepInTouch(p)
	}
	handle("AppendEntries", n.AppendEntries)
	handle("InstallSnapshot", n.InstallSnapshot)
	handle("RequestVote", n.RequestVote)
	handle("Step", n.Step)
	handle("Move", n.Move)
	go n.runElectionTimer()
	serve(n.ExecuteInGroup)
}
