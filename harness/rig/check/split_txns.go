package check

import (
	"slices"

	"zeyrho/harness/rig/history"
)

// splitTxns returns h with every transaction taken apart. Each key it read becomes a get. Each key it
// wrote becomes a put or a delete, conditional on the version it read. That way, checkers that know
// nothing about transactions can see what each did to a single key. They do not see its Conditions, nor
// that its writes happen together if its outcome is unknown. Serializable sees both.
//
// A delete that is done becomes one of unknown outcome, because there may have been nothing to delete.
// So does every write of a transaction across groups, because it has no version. Serializable sees its outcome.
func splitTxns(h *history.History) *history.History { return splitTxnsWith(h, false) }

// splitTxnsWith is splitTxns, and leaves such a delete done if keepDeletes is set.
func splitTxnsWith(h *history.History, keepDeletes bool) *history.History {
	if !slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Kind == history.Txn }) {
		return h
	}
	out := &history.History{Header: h.Header, Events: h.Events, Ops: make([]history.Op, 0, 4*len(h.Ops))}
	for _, op := range h.Ops {
		if op.Kind != history.Txn {
			out.Ops = append(out.Ops, op)
			continue
		}
		one, versions := op, make(map[string]*uint64)
		one.Level, one.Items, one.Writes = "", nil, nil
		for _, it := range op.Items {
			versions[it.Key] = &it.Version
			one.Kind, one.Key, one.Value, one.Version, one.Status = history.Get, it.Key, it.Value, it.Version, history.Done
			if it.Version == 0 {
				one.Status = history.Absent
			}
			out.Ops = append(out.Ops, one)
		}
		for _, w := range op.Writes {
			one.Kind, one.Key, one.Value, one.If = history.Put, w.Key, w.Value, versions[w.Key]
			one.Outcome, one.Status, one.Version = op.Outcome, op.Status, op.Version
			if w.Deleted {
				one.Kind = history.Delete
			}
			switch {
			case op.Status == history.Conflict: // none of it happened
				one.Outcome, one.Status, one.Version = history.Fail, "", 0
			case op.Status == history.Done && (op.AcrossGroups || w.Deleted && !keepDeletes):
				one.Outcome, one.Status, one.Version = history.Unknown, "", 0
			}
			out.Ops = append(out.Ops, one)
		}
	}
	return out
}
