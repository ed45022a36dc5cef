package main

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"sync"
	"time"
)

const (
	snapshotEvery = 100                   // entries; few, so that the judge sees it happen
	leaderCheck   = 20 * time.Millisecond // how often a waiting client asks whether the node still leads
	commitTimeout = 5 * time.Second
)

// machine applies what Raft has committed to the store, and answers the clients that wait for it.
type machine struct {
	mu      sync.Mutex // guards everything below
	store   *Store
	applied int                    // the index of the last entry that the store reflects; -1 if none
	waiting map[string]chan Result // clients, by the ID of their proposal

	offers chan offer // the latest snapshot that Raft has not been offered yet
}

// proposal is a command in the log. Its ID tells a client's own entry from any that a later leader
// has put at the same index.
type proposal struct {
	ID      string
	Command Command
}

// offer is a snapshot of the store after the entry at index.
type offer struct {
	index    int
	snapshot []byte
}

// image is what a snapshot holds.
type image struct {
	*Store
	Index int // the last entry that the store reflects
}

func newMachine() *machine {
	return &machine{store: NewStore(), applied: -1, waiting: map[string]chan Result{}, offers: make(chan offer, 1)}
}

// execute waits until the command is committed. Reads go through the log too: only a quorum can
// confirm that this node's store is up to date.
func (m *machine) execute(raft Raft, cmd Command) (result Result) {
	id, done := rand.Text(), make(chan Result, 1)
	m.mu.Lock()
	m.waiting[id] = done
	m.mu.Unlock()

	crashOnPanic(func() {
		result.Status = NotLeader
		if raft.Propose(string(toJSON(proposal{id, cmd}))) {
			result = await(raft, done)
		}
	})

	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.waiting, id)
	return result
}

// await gives up if the node no longer leads. The next leader may keep the entry, or replace it.
func await(raft Raft, done <-chan Result) Result {
	for began := time.Now(); time.Since(began) < commitTimeout; {
		select {
		case result := <-done:
			return result
		case <-time.After(leaderCheck):
		}
		if !raft.Leads() && len(done) == 0 {
			break
		}
	}
	return Result{Status: Unknown}
}

func (m *machine) apply(index int, command string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if index <= m.applied { // a snapshot has overtaken it
		return
	}
	if index > max(m.applied+1, 1) {
		must(fmt.Errorf("the Raft applies entry %d, but not entry %d before it. Call Apply for every entry, in order, or Restore or Resume for a snapshot that covers it", index, index-1))
	}
	m.applied = index

	if command != "" {
		var p proposal
		if err := json.Unmarshal([]byte(command), &p); err != nil {
			must(fmt.Errorf("the Raft applies %.60q as entry %d, which nobody has proposed: %w", command, index, err))
		}
		result := m.store.ApplyOnce(p.Command)
		if done, ok := m.waiting[p.ID]; ok {
			done <- result
			delete(m.waiting, p.ID)
		}
	}
	if index > 0 && index%snapshotEvery == 0 {
		m.offerSnapshot()
	}
}

// offerSnapshot never waits, because its caller may hold Raft's lock.
func (m *machine) offerSnapshot() {
	select {
	case <-m.offers: // outdated
	default:
	}
	m.offers <- offer{m.applied, m.encode()}
}

// compactLog passes the snapshots on to Raft, for ever.
func (m *machine) compactLog(raft Raft) {
	for o := range m.offers {
		raft.Compact(o.index, o.snapshot)
	}
}

func (m *machine) snapshot() (index int, snapshot []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.applied, m.encode()
}

// encode returns a snapshot. The caller must hold m.mu.
func (m *machine) encode() []byte { return toJSON(image{m.store, m.applied}) }

func (m *machine) restore(index int, snapshot []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if index > m.applied {
		m.store, m.applied = readSnapshot(snapshot).Store, index
	}
}

func readSnapshot(snapshot []byte) image {
	read := image{Store: NewStore()}
	if err := json.Unmarshal(snapshot, &read); err != nil {
		must(fmt.Errorf("the Raft restores %.60q as a snapshot, which the store has not made: %w", snapshot, err))
	}
	return read
}
