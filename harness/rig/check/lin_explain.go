package check

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"zeyrho/harness/rig/history"
)

// explainNoOrder puts into words why the operations on one key have no order. It finds the first reply
// that cannot be true: up to the previous reply, some order explains everything clients had
// been told.
func explainNoOrder(ops, replies []*history.Op, deadline time.Time) Finding {
	if soon := time.Now().Add(2 * time.Second); deadline.Before(soon) {
		deadline = soon
	}
	late := false
	first := sort.Search(len(replies), func(i int) bool {
		result := linearizable(regOps(opsKnownAt(ops, replies[:i+1]), valueNumbers{}), deadline)
		late = late || result == porcupine.Unknown
		return result == porcupine.Illegal
	})
	if late || first == len(replies) {
		return linChecker.violation(nil, "no order of the %d operations on %s explains what clients were told", len(ops), quote(ops[0].Key))
	}
	return explainLastReply(ops, replies[:first+1])
}

// explainLastReply explains why the last of replies cannot be true.
func explainLastReply(ops, replies []*history.Op) Finding {
	bad := replies[len(replies)-1]
	why, witnesses := findContradictingOps(bad, replies[:len(replies)-1], ops)
	if why == "" {
		why = fmt.Sprintf("but no order of the earlier operations on %s explains that", quote(bad.Key))
	}
	return linChecker.violation(append([]int{bad.ID}, witnesses...), "%s, %s", describeReply(bad), why)
}

// opsKnownAt returns ops as they were known when the last of replies came in: operations that were still
// running had no outcome yet.
func opsKnownAt(ops, replies []*history.Op) []*history.Op {
	now := replies[len(replies)-1].Return
	answered := make(map[int]bool)
	for _, op := range replies {
		answered[op.ID] = true
	}
	var out []*history.Op
	for _, op := range ops {
		if op.Call > now {
			continue
		}
		if op.Outcome == history.OK && !answered[op.ID] {
			op = new(*op)
			op.Outcome, op.Status, op.Version = history.Unknown, "", 0
		}
		out = append(out, op)
	}
	return out
}

// findContradictingOps looks for operations that are enough to contradict bad. It returns a clause that says so
// and their IDs, or "" if it finds none.
func findContradictingOps(bad *history.Op, earlier, ops []*history.Op) (string, []int) {
	switch {
	case bad.Status == history.Done && bad.Version == 0:
		return "but 0 is not a version", nil
	case bad.Status == history.Conflict && bad.Version == *bad.If:
		return "although its condition held", nil
	}
	if s := describeUnwrittenValue(bad, ops); s != "" {
		return s, nil
	}
	if put := findUndeletedPut(bad, earlier, ops); put != nil {
		return describeSendTime(bad) + ", after " + describeEarlierReply(put) + ", and nobody deleted it", []int{put.ID}
	}
	for _, op := range slices.Backward(earlier) {
		if why := explainContradiction(bad, op); why != "" {
			return why, []int{op.ID}
		}
	}
	// A version never comes back, so two writes that required the same version cannot both succeed.
	i := slices.IndexFunc(ops, func(op *history.Op) bool {
		return bad.Status == history.Done && bad.If != nil && *bad.If != 0 && op.ID != bad.ID && op.Status == history.Done && op.If != nil && *op.If == *bad.If
	})
	if i >= 0 {
		other := ops[i]
		words := describeEarlierReply(other)
		if other.Return > bad.Return { // their versions decide which of the two is blamed
			words = strings.Replace(words, "had been told", "was told", 1)
		}
		return "but " + words + ", on the same condition: only one of the two can succeed", []int{other.ID}
	}
	return "", nil
}

// findUndeletedPut finds a put that shows that the key existed, if bad was told
// that it did not. It returns nil if there is none.
func findUndeletedPut(bad *history.Op, earlier, ops []*history.Op) *history.Op {
	deletes := func(op *history.Op) bool {
		return op.Kind == history.Delete && op.Call <= bad.Return && (op.Outcome == history.Unknown || op.Status == history.Done)
	}
	if !sawAbsent(bad) || slices.ContainsFunc(ops, deletes) {
		return nil
	}
	for _, op := range slices.Backward(earlier) {
		if op.Kind == history.Put && op.Status == history.Done && op.Return < bad.Call {
			return op
		}
	}
	return nil
}

// describeUnwrittenValue returns a clause that says nobody wrote the value a get returned, or "" if somebody
// may have.
func describeUnwrittenValue(bad *history.Op, ops []*history.Op) string {
	if bad.Kind != history.Get || bad.Status != history.Done {
		return ""
	}
	excuse := ""
	for _, op := range ops {
		if op.Kind != history.Put || op.Value != bad.Value || op.Call > bad.Return {
			continue
		}
		switch {
		case op.Outcome == history.Fail:
			excuse = fmt.Sprintf("although client %d had been told at %s that its put of that value failed", op.Client, formatInstant(op.Return))
		case op.Status == history.Conflict:
			excuse = fmt.Sprintf("although client %d, the only one that tried to write it, was told at %s of a conflict", op.Client, formatInstant(op.Return))
		default:
			return ""
		}
	}
	return cmp.Or(excuse, "although nobody had written that by then")
}

// explainContradiction explains how op, which was answered before bad, shows that bad cannot be true. Versions
// give the order of writes; if they settle nothing, it returns "".
func explainContradiction(bad, op *history.Op) string {
	before := op.Return < bad.Call
	write := op.Kind != history.Get && op.Status == history.Done
	badWrite := bad.Kind != history.Get && bad.Status == history.Done
	seen := bad.Version // the version at which bad found the key
	if badWrite {
		seen = 0
		if bad.If != nil {
			seen = *bad.If
		}
	}
	switch {
	case badWrite && write && op.Version == bad.Version:
		return fmt.Sprintf("but the same version had been given to client %d at %s, for %s", op.Client, formatInstant(op.Return), describeRequest(op))
	case badWrite && before && op.Version >= bad.Version:
		return describeSendTime(bad) + ", after " + describeEarlierReply(op) + ": versions must increase"
	case badWrite && seen > 0 && seen < op.Version && (before || write && op.Version < bad.Version):
		return fmt.Sprintf("but %s, so version %d had already been replaced", describeEarlierReply(op), seen)
	case bad.Kind == history.Get && bad.Status == history.Done && op.Kind == history.Put && write &&
		(op.Version == seen) != (op.Value == bad.Value):
		return "but " + describeEarlierReply(op)
	case !badWrite && seen > 0 && before && op.Version > seen:
		return describeSendTime(bad) + ", after " + describeEarlierReply(op)
	}
	return ""
}
