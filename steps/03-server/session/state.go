package session

import (
	"fmt"
	"strconv"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// State is a snapshot of a session Table, as plain data. It can be persisted or sent
// elsewhere, so that another table can carry on from there.
type State struct {
	Incarnation string
	Limit       int
	Slots       []Slot // least recently used first
}

// Slot holds one session's last request and its result, as part of a State.
type Slot struct {
	ID     ID
	Number uint64    // the number of the last request; 0 if there has been none
	Sum    uint32    // the checksum of that request; 0 if unknown
	Result kv.Result // the result of that request; zero if unknown
}

// Export returns the state of t. It shares no memory with t.
func (t *Table) Export() State {
	s := State{Incarnation: t.incarnation, Limit: t.limit, Slots: make([]Slot, 0, t.Len())}
	for at := t.lru.Front(); at != nil; at = at.Next() {
		had := at.Value.(*slot)
		s.Slots = append(s.Slots, Slot{had.id, had.number, had.sum, had.result})
	}
	return s
}

// Import returns a table in state s. That table answers requests and evicts sessions exactly as
// the exported table would. Import returns an error if s is inconsistent.
func Import(s State) (*Table, error) {
	if s.Limit < 1 || len(s.Slots) > s.Limit {
		return nil, fmt.Errorf("%d sessions in a table with room for %d", len(s.Slots), s.Limit)
	}
	t := NewTable(s.Incarnation, s.Limit)
	for _, had := range s.Slots {
		if !s.couldIssue(had.ID) {
			return nil, fmt.Errorf("session %.80q cannot belong to a table of incarnation %s", had.ID, s.Incarnation)
		}
		if t.slots[had.ID] != nil {
			return nil, fmt.Errorf("session %s is in the table twice", had.ID)
		}
		if had.Number == 0 && had.Result != (kv.Result{}) {
			return nil, fmt.Errorf("session %s has an answer but has made no request", had.ID)
		}
		t.add(&slot{id: had.ID, number: had.Number, sum: had.Sum, result: had.Result})
	}
	return t, nil
}

// couldIssue reports whether id has the form of this table's session names: s.Incarnation, "-", a base-36 number.
func (s State) couldIssue(id ID) bool {
	text, ok := strings.CutPrefix(string(id), s.Incarnation+"-")
	tag, err := strconv.ParseUint(text, 36, 64)
	return ok && err == nil && strconv.FormatUint(tag, 36) == text
}
