package main

import "os"

func main() {
	must(os.Chdir(env("DIR")))
	lockDir()
	n := NewNode()
	for _, p := range n.peers {
		go n.replicate(p)
		go n.keepInTouch(p)
	}
	handle("AppendEntries", n.AppendEntries)
	handle("InstallSnapshot", n.InstallSnapshot)
	handle("RequestVote", n.RequestVote)
	go n.runElectionTimer()
	serve(n.Execute)
}
