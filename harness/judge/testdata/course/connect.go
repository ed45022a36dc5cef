package main

import (
	"store/course"
	"store/course/labrpc"
	"store/course/raftapi"
	"store/course/tester1"
	"store/raft"
)

func connect(host *Host) Raft {
	persister := tester.NewPersister(host)
	host.Resume(persister.ReadSnapshot())
	applyCh := make(chan raftapi.ApplyMsg, 1)
	rf := raft.Make(labrpc.Peers(host.Size, host.Call), host.ID, persister, applyCh)
	HandleMethods(rf)
	node := course.Adapt(rf)
	go func() {
		for m := range applyCh {
			if !m.SnapshotValid {
				command, _ := m.Command.(string) // a no-op becomes ""
				host.Apply(m.CommandIndex, command)
			} else if node.Install(m.SnapshotTerm, m.SnapshotIndex, m.Snapshot) {
				host.Restore(m.SnapshotIndex, m.Snapshot)
			}
		}
	}()
	return node
}
