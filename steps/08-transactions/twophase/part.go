package twophase

import (
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Part is what a transaction across several groups asks of one of them.
type Part struct {
	ID   string    `json:"id"` // names the transaction in all groups; never reused
	Do   Do        `json:"do"`
	Home string    `json:"home,omitempty"` // the group that decides; only in a promise
	Txn  *mvcc.Txn `json:"txn,omitempty"`  // the group's share; only in a promise or a decision
}

// Do is the action that a part asks for.
type Do string

// Among Promise, Decide and Cancel, the first to arrive wins.
const (
	Promise Do = "promise" // hold the keys, but write nothing yet
	Keep    Do = "keep"    // write what was promised
	Decide  Do = "decide"  // write, and note that the transaction has happened
	Cancel  Do = "cancel"  // note that it has not and never will
	Forget  Do = "forget"  // drop the promise or the note
)

// partPrefix precedes a part in the log. A plain transaction begins with a brace instead.
var partPrefix = []byte("part ")

// Record returns a part in the form that it has in the log.
func Record(text []byte) []byte { return slices.Concat(partPrefix, text) }

// Read parses a part that a client has sent. Its errors wrap kv.ErrInvalid or mvcc.ErrTooLarge.
func Read(b []byte) (Part, error) {
	const form = `part: it must look like {"id": "T7", "do": "promise", "home": "a", "txn": {"put": {"KEY": "VALUE"}}}, {"id": "T7", "do": "decide", "txn": {...}}, or {"id": "T7", "do": "keep"}`
	names := mvcc.Names{"id": nil, "do": nil, "home": nil, "txn": mvcc.Fields}

	var p Part
	if err := mvcc.Parse(b, &p, names, form); err != nil {
		return p, err
	}
	validID := p.ID != "" && len(noteKey(p.ID)) <= kv.MaxKey
	if !validID || !p.hasRightFields() {
		return p, fmt.Errorf("%w %s", kv.ErrInvalid, form)
	}

	if p.Txn == nil {
		p.Txn = new(mvcc.Txn)
	}
	return p, p.Txn.Check()
}

// hasRightFields reports whether p has the fields that its action needs, and no others.
func (p Part) hasRightFields() bool {
	hasTxn := p.Txn != nil
	hasHome := p.Home != ""
	switch p.Do {
	case Promise:
		return hasTxn && hasHome
	case Decide:
		return hasTxn && !hasHome
	case Keep, Cancel, Forget:
		return !hasTxn && !hasHome
	default:
		return false
	}
}
