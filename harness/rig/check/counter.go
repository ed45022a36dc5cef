package check

import (
	"fmt"
	"strconv"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// Counter returns the checker for a key that holds a decimal number. The key starts absent, and
// every put adds one to it, using a condition. The number read in the quiet phase must be at least
// the number of acknowledged puts, and at most that plus the puts of unknown outcome.
//
// It does not see a lost increment and a doubled one that cancel out.
func Counter(key string) Checker {
	return func(h *history.History) Finding {
		h = splitTxns(h)
		unknown := 0
		var puts []*history.Op // the acknowledged puts
		for _, op := range writesByKey(h)[key] {
			switch {
			case op.Kind == history.Delete:
				return countersChecker.inconclusive("%s is deleted by operation %d: it is not a counter", quote(key), op.ID)
			case op.Outcome == history.Unknown:
				unknown++
			default:
				puts = append(puts, op)
			}
		}
		judged := false
		for _, op := range inCallOrder(h.Ops) {
			for _, get := range singleKeyReads(op, []string{key}) {
				if op.Phase != Quiet || get.Key != key {
					continue
				}
				judged = true
				if f := checkFinalCount(get, unknown, puts); f.Verdict != Pass {
					return f
				}
			}
		}
		if !judged {
			return countersChecker.inconclusive("nobody read %s in the quiet phase", quote(key))
		}
		return countersChecker.pass()
	}
}

// checkFinalCount judges the number that get read at the end.
func checkFinalCount(get *history.Op, unknown int, puts []*history.Op) Finding {
	n, acked := 0, len(puts)
	if get.Status == history.Done {
		var err error
		if n, err = strconv.Atoi(get.Value); err != nil {
			return countersChecker.violation([]int{get.ID}, "%s, which is not a number", describeReply(get))
		}
	}
	sums := describe.Plural(acked, "increment") + " acknowledged"
	if unknown > 0 {
		sums += fmt.Sprintf(" and %d that may have happened", unknown)
	}
	switch {
	case n < acked:
		ids, why := findPutsOnSameCondition(puts)
		return countersChecker.violation(append([]int{get.ID}, ids...), "%s, after %s: %d lost%s", describeReply(get), sums, acked-n, why)
	case n > acked+unknown:
		return countersChecker.violation([]int{get.ID}, "%s, after %s: %d too many, so some were applied twice", describeReply(get), sums, n-acked-unknown)
	}
	return countersChecker.pass()
}

// findPutsOnSameCondition finds two puts that were both done on the same condition.
func findPutsOnSameCondition(puts []*history.Op) ([]int, string) {
	by := make(map[uint64]*history.Op)
	for _, op := range puts {
		if op.If == nil {
			continue
		}
		if first, ok := by[*op.If]; ok {
			return []int{first.ID, op.ID}, fmt.Sprintf("; %s, and %s", describeReply(first), describeReply(op))
		}
		by[*op.If] = op
	}
	return nil, ""
}
