package heldwrites

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"slices"

	"zeyrho/harness/judge/raft/raftwatch"
)

// newEntries follows the entries that a leader sends during a hold. It may put several writes into one entry,
// so a write is recognised by its key.
type newEntries struct {
	base   int   // the index before the first
	writes calls // nil until all have been started

	count int           // how many the leader has sent
	needs map[*call]int // for each write that was recognised, how many of them are sure to include it
}

// add notes the entries of m, and reports whether any is new.
func (e *newEntries) add(m *raftwatch.Call) (hasGrown bool) {
	count := m.End().Index - e.base
	if m.Prev.Index >= e.base { // an older entry may have the same key
		e.recognise(withBase64Decoded(m.Body), count)
	}
	hasGrown = count > e.count
	e.count = max(e.count, count)
	return hasGrown
}

func (e *newEntries) recognise(text []byte, count int) {
	if e.needs == nil {
		e.needs = map[*call]int{}
	}
	for _, w := range e.writes {
		if e.needs[w] == 0 && bytes.Contains(text, []byte(w.Key)) {
			e.needs[w] = count
		}
	}
}

// namedAmong returns the writes that were recognised in the first count entries.
func (e *newEntries) namedAmong(count int) calls {
	return slices.DeleteFunc(slices.Clone(e.writes), func(w *call) bool { return e.needs[w] == 0 || e.needs[w] > count })
}

var base64String = regexp.MustCompile(`"[A-Za-z0-9+/=]{12,}"`)

// withBase64Decoded returns a JSON text, followed by the bytes of those strings that are in base64. Many Rafts
// treat a command as bytes.
func withBase64Decoded(text []byte) []byte {
	all := slices.Clone(text)
	for _, quoted := range base64String.FindAll(text, -1) {
		if decoded, err := base64.StdEncoding.DecodeString(string(bytes.Trim(quoted, `"`))); err == nil {
			all = append(all, decoded...)
		}
	}
	return all
}
