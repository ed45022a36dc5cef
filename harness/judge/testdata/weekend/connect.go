package main

import "store/weekend"

func connect(host *Host) Raft {
	state, snapshot := host.Load()
	node := weekend.New(weekend.Config{
		Me: host.ID, Nodes: host.Size, State: state, Snapshot: snapshot,
		Send: host.Call, Persist: host.Save, OnCommit: host.Apply, OnSnapshot: host.Restore,
	})
	Handle("Vote", node.Vote)
	Handle("Replicate", node.Replicate)
	Handle("SendSnapshot", node.SendSnapshot)
	return adapter{node}
}

type adapter struct{ node *weekend.Node }

func (a adapter) Propose(command string) bool        { return a.node.Submit(command) }
func (a adapter) Leads() bool                        { return a.node.IsLeader() }
func (a adapter) Compact(index int, snapshot []byte) { a.node.Trim(index, snapshot) }
