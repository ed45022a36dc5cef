package rebalance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/mvcc"
)

// In the log, each entry of this package is a word followed by JSON. These entries are rare, so readability
// matters more than size.
var (
	joinPrefix     = []byte("join ")
	movePrefix     = []byte("move ")
	rejoinPrefix   = []byte("rejoin ")
	restoredPrefix = []byte("restored ")
)

// Record returns j in the form that it has in the log.
func (j Join) Record() []byte { return record(joinPrefix, j) }

// Record returns e in the form that it has in the log.
func (e Entry) Record() []byte { return record(movePrefix, e.stored()) }

// Record returns r in the form that it has in the log.
func (r Rejoin) Record() []byte { return record(rejoinPrefix, r) }

// Record returns r in the form that it has in the log.
func (r Restored) Record() []byte { return record(restoredPrefix, r) }

func record(prefix []byte, what any) []byte {
	text, _ := json.Marshal(what) // cannot fail: entries have only strings, numbers and booleans
	return slices.Concat(prefix, text)
}

// JoinedAs returns the group's name if the given log entry is a Join, and otherwise "".
func JoinedAs(change []byte) string {
	if !bytes.HasPrefix(change, joinPrefix) {
		return ""
	}
	j, _ := read[Join](change, joinPrefix) // a malformed entry is reported later, when the node applies it
	return j.Group
}

// decode decodes a log entry as a Join, Entry, Rejoin or Restored. It returns nil if the entry is none of them.
func decode(change []byte) (any, error) {
	switch {
	case bytes.HasPrefix(change, joinPrefix):
		return read[Join](change, joinPrefix)
	case bytes.HasPrefix(change, movePrefix):
		return readEntry(change)
	case bytes.HasPrefix(change, rejoinPrefix):
		return read[Rejoin](change, rejoinPrefix)
	case bytes.HasPrefix(change, restoredPrefix):
		return read[Restored](change, restoredPrefix)
	default:
		return nil, nil
	}
}

// read decodes a record that begins with prefix.
func read[T any](change, prefix []byte) (T, error) {
	var what T
	if err := mvcc.DecodeJSON(change[len(prefix):], &what); err != nil {
		return what, fmt.Errorf("a %s: %w: %w", bytes.TrimSpace(prefix), machine.ErrRecord, err)
	}
	return what, nil
}

func readEntry(change []byte) (Entry, error) {
	stored, err := read[storedEntry](change, movePrefix)
	e := stored.entry()
	if err == nil && e.Do.index() < 0 { // a newer release wrote this entry
		return e, fmt.Errorf("a move: %w: unknown step %+.20q", machine.ErrRecord, e.Do)
	}
	return e, err
}
