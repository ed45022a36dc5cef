//go:build starter

package mvcc

import (
	"slices"

	"zeyrho/steps/01-map/kv"
)

// Conflict returns what has changed since t saw it, or nil if nothing has.
//
// EXERCISE 8.2: this version checks only whether two transactions write the same key.
func (m *Map) Conflict(t Txn) *Conflict {
	c := Conflict{Keys: map[string]kv.Version{}}
	for _, w := range t.commands() {
		seen, looked := t.If[w.Key]
		now := m.find(w.Key).Version
		if looked && now != seen {
			c.Keys[w.Key] = now
		}
	}

	for _, r := range t.Ranges {
		if !m.rangeUnchanged(r, t.At) && !slices.Contains(c.Ranges, r.Prefix) {
			c.Ranges = append(c.Ranges, r.Prefix)
		}
	}

	if len(c.Keys) == 0 && len(c.Ranges) == 0 {
		return nil
	}
	return &c
}

// rangeUnchanged reports whether a range is unchanged since at.
//
// EXERCISE 8.2: this version is content if there are as many keys as before.
func (m *Map) rangeUnchanged(r Range, at kv.Version) bool {
	n := 0
	for it := range m.From(r.Prefix) {
		if r.holds(it.Key) {
			n++
		}
	}
	return n == r.Count
}
