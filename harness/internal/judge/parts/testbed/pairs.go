package testbed

import (
	"zeyrho/harness/history"
	"zeyrho/harness/internal/judge/pairwise"
)

// RecordPairs keeps the results of pairwise.Table.Count for the history.
func (s *Script) RecordPairs(possible int, missed []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pairs = append(s.pairs, pairwise.Events(possible, missed)...)
}

// Pairs returns the events of each call of RecordPairs.
func (s *Script) Pairs() []history.Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pairs
}
