package history

import (
	"cmp"
	"fmt"
	"slices"
)

// Validate returns an error if h cannot be the record of a run, whatever the store did. The harness
// that wrote such a history is broken, and no verdict may rest on it. Validate requires nothing
// that only a correct store would deliver.
func Validate(h History) error {
	ids := make(map[int]bool, len(h.Ops))
	ops := make([]*Op, len(h.Ops))
	for i := range h.Ops {
		op := &h.Ops[i]
		ops[i] = op
		if ids[op.ID] {
			return fmt.Errorf("malformed history: two operations have id %d", op.ID)
		}
		ids[op.ID] = true
		if problem := op.problem(); problem != "" {
			return fmt.Errorf("malformed history: operation %d %s", op.ID, problem)
		}
	}
	for i, e := range h.Events {
		if problem := e.problem(); problem != "" {
			return fmt.Errorf("malformed history: event %d %s", i, problem)
		}
	}
	return validateClients(ops)
}

func (e Event) problem() string {
	switch {
	case e.Kind == "", e.Text == "" && e.Kind != Position, e.At < 0:
		return "lacks its kind, its text or its instant"
	case e.Until != 0 && e.Until < e.At:
		return "ended before it began"
	case e.Kind == Message && (e.Node == "" || e.To == ""):
		return "is a message that nobody sent, or that was for nobody"
	case e.Kind == Position && (e.Node == "" || e.Positions == nil):
		return "is a position event that lacks its node or its positions"
	case e.To != "" && e.Node == "":
		return "leads to a node from nowhere"
	}
	return ""
}

var (
	kinds    = []Kind{Get, Put, Delete, Scan, Txn}
	outcomes = []Outcome{OK, Fail, Unknown}
	statuses = []Status{Done, Absent, Conflict} // whether one fits its operation is for check.Judge to say
)

func (op *Op) problem() string {
	write := op.Kind == Put || op.Kind == Delete
	switch {
	case !slices.Contains(kinds, op.Kind):
		return fmt.Sprintf("is of kind %q", op.Kind)
	case op.ID < 0, op.Client < 0:
		return "has a negative id or client"
	case op.Phase == "":
		return "belongs to no phase"
	case op.Call < 0:
		return "was called before the run began"
	case op.If != nil && !write:
		return "reads, but has a condition"
	case op.Level != "" && write:
		return "is not a read, but has a level"
	case op.Kind != Scan && (op.After != "" || op.Limit != 0 || op.Items != nil && op.Kind != Txn || op.More):
		return "is not a scan, but has the fields of one"
	case op.Kind != Txn && op.Writes != nil:
		return "is not a transaction, but has the writes of one"
	case op.Kind != Txn && (op.Conditions != nil || op.AcrossGroups):
		return "is not a transaction, but has the fields of one"
	case op.Kind == Txn && (op.Key != "" || op.Level != "" && op.Level != "snapshot"):
		return fmt.Sprintf("is a transaction, but has the key %q or the level %q", op.Key, op.Level)
	case !slices.Contains(outcomes, op.Outcome):
		return fmt.Sprintf("has the outcome %q", op.Outcome)
	case op.Outcome != OK && (op.Status != "" || op.Version != 0 || op.Items != nil && op.Kind != Txn || op.More):
		return fmt.Sprintf("has the outcome %q, but also an answer", op.Outcome)
	case op.Outcome != Unknown && op.Return < op.Call:
		return "was answered before it was called"
	case op.Outcome == OK && op.Kind != Scan && op.Kind != Txn && op.Key == "":
		return "has no key"
	case op.Outcome == OK && !slices.Contains(statuses, op.Status):
		return fmt.Sprintf("is a %s with the status %q", op.Kind, op.Status)
	}
	return ""
}

// validateClients checks that every client did one thing at a time, and
// nothing after an unknown outcome. It sorts ops.
func validateClients(ops []*Op) error {
	slices.SortStableFunc(ops, func(a, b *Op) int { return cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.ID, b.ID)) })
	last := make(map[int]*Op)
	for _, op := range ops {
		before, ok := last[op.Client]
		if ok && before.Outcome == Unknown {
			return fmt.Errorf("malformed history: client %d went on with operation %d after operation %d had an unknown outcome",
				op.Client, op.ID, before.ID)
		}
		if ok && op.Call < before.Return {
			return fmt.Errorf("malformed history: client %d called operation %d before operation %d was answered",
				op.Client, op.ID, before.ID)
		}
		last[op.Client] = op
	}
	return nil
}
