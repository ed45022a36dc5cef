package durable

import (
	"sync"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
)

// Stats holds an engine's statistics.
type Stats struct {
	Keys, Sessions int
	Last           kv.Version // version of the last committed entry
	Synced         kv.Version // version of the last entry known to be durable
	Syncs          int        // number of syncs that made entries durable
}

// Stats returns the current statistics.
func (e *Engine) Stats() Stats {
	e.mu.RLock()
	defer e.mu.RUnlock()
	stats := e.progress.load()
	stats.Keys, stats.Sessions = e.machine.Len(), e.machine.Sessions()
	stats.Last = max(kv.Version(e.machine.applied), stats.Synced) // an entry is synced before it is applied
	return stats
}

// stateMachine is a machine.Machine that remembers how far it has applied the log.
type stateMachine struct {
	*machine.Machine
	applied uint64 // index of the last entry applied
}

// newStateMachine returns the state machine for a log that holds only its settings.
func newStateMachine(s machine.Settings) *stateMachine {
	return &stateMachine{Machine: machine.New(s, kv.NewMap()), applied: 1}
}

// Apply executes the request that was logged at index.
func (m *stateMachine) Apply(index uint64, r machine.Request) machine.Answer {
	m.applied = index
	return m.Machine.Apply(index, r)
}

// progress holds a copy of the journal's last synced index and its number of syncs, for any goroutine to read.
type progress struct {
	mu    sync.Mutex
	stats Stats // only the fields Synced and Syncs are set
}

// update copies the last synced index and the number of syncs from j. Only the goroutine that uses j may call it.
func (p *progress) update(j *journal.Journal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stats = Stats{Synced: kv.Version(j.Synced()), Syncs: j.Syncs()}
}

func (p *progress) load() Stats {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stats
}
