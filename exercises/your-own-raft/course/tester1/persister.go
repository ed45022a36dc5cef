// Package tester keeps the state of a course's Raft on a real disk.
//
// It stands in for the course's package of that name, and has only what a Raft uses.
package tester

import (
	"bytes"
	"sync"
)

// Disk keeps a state and a snapshot. Host is one.
type Disk interface {
	Save(state, snapshot []byte)
	Load() (state, snapshot []byte)
}

// Persister saves a Raft's state and its snapshot. It is safe for concurrent use.
type Persister struct {
	mu              sync.Mutex
	disk            Disk
	state, snapshot []byte // copies of what the disk holds
}

// NewPersister returns a persister that begins with what disk holds.
func NewPersister(disk Disk) *Persister {
	state, snapshot := disk.Load()
	return &Persister{disk: disk, state: state, snapshot: snapshot}
}

// Save replaces both the state and the snapshot.
func (p *Persister) Save(state, snapshot []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.save(state, snapshot)
}

// SaveStateAndSnapshot is an earlier name of Save.
func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.Save(state, snapshot) }

// SaveRaftState replaces the state and keeps the snapshot.
func (p *Persister) SaveRaftState(state []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.save(state, p.snapshot)
}

// save writes only what is new. Saving costs nothing in the course, so many Rafts do it at every heartbeat.
func (p *Persister) save(state, snapshot []byte) {
	if bytes.Equal(state, p.state) && bytes.Equal(snapshot, p.snapshot) {
		return
	}
	p.state, p.snapshot = bytes.Clone(state), bytes.Clone(snapshot)
	p.disk.Save(p.state, p.snapshot)
}

// ReadRaftState returns a copy of the state.
func (p *Persister) ReadRaftState() []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return bytes.Clone(p.state)
}

// ReadSnapshot returns a copy of the snapshot.
func (p *Persister) ReadSnapshot() []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return bytes.Clone(p.snapshot)
}

// RaftStateSize returns the size of the state, in bytes.
func (p *Persister) RaftStateSize() int { return len(p.ReadRaftState()) }

// SnapshotSize returns the size of the snapshot, in bytes.
func (p *Persister) SnapshotSize() int { return len(p.ReadSnapshot()) }

// Annotate does nothing. In the course, it adds a remark to the picture of a test.
func Annotate(_, _, _ string) {}
