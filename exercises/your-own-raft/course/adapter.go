// Package course connects the store to a Raft from MIT's 6.824 or 6.5840, or from a course like it.
//
// The folders below it stand in for the course's simulated network and disk. docs/your-own-raft.md puts them together.
package course

import "sync"

// Raft is what such a Raft offers in every year of the course.
type Raft interface {
	Start(command any) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
}

// snapshotter is a Raft that can cut its log.
type snapshotter interface {
	Snapshot(index int, snapshot []byte)
}

// conditionalInstaller is a Raft that installs its leader's snapshot only when the service asks it to.
type conditionalInstaller interface {
	CondInstallSnapshot(term, index int, snapshot []byte) bool
}

// Adapter gives a Raft the methods that the store needs.
type Adapter struct {
	raft Raft

	// A course's service calls Snapshot and CondInstallSnapshot from one goroutine, and a Raft may rely on that.
	mu        sync.Mutex
	installed int // the index of the last snapshot that Install has accepted
}

// Adapt returns an adapter for raft.
func Adapt(raft Raft) *Adapter { return &Adapter{raft: raft} }

// Propose starts agreement on a command, and reports whether the node leads.
func (a *Adapter) Propose(command string) bool {
	_, _, leads := a.raft.Start(command)
	return leads
}

// Leads reports whether the node believes that it is the leader.
func (a *Adapter) Leads() bool {
	_, leads := a.raft.GetState()
	return leads
}

// Compact passes a snapshot to the Raft's method Snapshot, unless it has none or has installed a later snapshot.
func (a *Adapter) Compact(index int, snapshot []byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if raft, ok := a.raft.(snapshotter); ok && index > a.installed {
		raft.Snapshot(index, snapshot)
	}
}

// Install reports whether the store must switch to a snapshot that the Raft has delivered. If the Raft has
// a method CondInstallSnapshot, that method decides.
func (a *Adapter) Install(term, index int, snapshot []byte) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if raft, ok := a.raft.(conditionalInstaller); ok && !raft.CondInstallSnapshot(term, index, snapshot) {
		return false
	}
	a.installed = max(a.installed, index)
	return true
}
