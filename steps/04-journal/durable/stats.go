package durable

import (
	"sync"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/journal"
)

// Stats holds an engine's statistics.
type Stats struct {
	Keys, Sessions int
	Last           kv.Version // version of the last entry in the journal
	Synced         kv.Version // version of the last entry known to be durable
	Syncs          int        // number of syncs that made entries durable
}

// Stats returns the current statistics. During a Commit, Last may be ahead of the map.
func (e *Engine) Stats() Stats {
	e.mu.RLock()
	defer e.mu.RUnlock()
	stats := e.progress.load()
	stats.Keys, stats.Sessions = e.machine.Len(), e.machine.Sessions()
	return stats
}

// progress is a copy of the journal's counters that any goroutine may read.
type progress struct {
	mu    sync.Mutex
	stats Stats // without Keys and Sessions
}

// update copies the counters of j. Only the journal's goroutine may call it.
func (p *progress) update(j *journal.Journal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stats = Stats{Last: kv.Version(j.Last()), Synced: kv.Version(j.Synced()), Syncs: j.Syncs()}
}

func (p *progress) load() Stats {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stats
}
