// Package raft has the shape of a course's Raft: peers, a persister and a channel.
//
// Package weekend does the work, so this is not a solution to anybody's homework.
package raft

import (
	"store/course/labrpc"
	"store/course/raftapi"
	"store/course/tester1"
	"store/weekend"
)

// Raft is one member of a cluster. Its handlers are those of the embedded node.
type Raft struct{ *weekend.Node }

// Make starts a node. It does not deliver the saved snapshot: the service reads that from the persister.
func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) *Raft {
	skipsSnapshot := persister.SnapshotSize() > 0
	return &Raft{weekend.New(weekend.Config{
		Me: me, Nodes: len(peers), State: persister.ReadRaftState(), Snapshot: persister.ReadSnapshot(),
		Persist: persister.Save,
		Send: func(to int, name string, args, reply any) bool {
			return peers[to].Call("Raft."+name, args, reply)
		},
		OnCommit: func(index int, command string) {
			applyCh <- raftapi.ApplyMsg{Command: command, CommandIndex: index}
		},
		OnSnapshot: func(index int, snapshot []byte) {
			if !skipsSnapshot {
				applyCh <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: snapshot, SnapshotIndex: index}
			}
			skipsSnapshot = false
		},
	})}
}

// Start appends a command if the node leads. The store needs neither the index nor the term.
func (rf *Raft) Start(command any) (index, term int, isLeader bool) { return 0, 0, rf.Submit(command) }

// GetState reports whether the node leads.
func (rf *Raft) GetState() (term int, isLeader bool) { return 0, rf.IsLeader() }

// Snapshot replaces the entries up to index.
func (rf *Raft) Snapshot(index int, snapshot []byte) { rf.Trim(index, snapshot) }
