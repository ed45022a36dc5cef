package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// Need lists what must happen in a run for its verdict to mean anything.
type Need struct {
	OK        int                  // operations that are ok
	Unknown   int                  // operations of unknown outcome
	Conflicts int                  // conditions that did not hold
	Kinds     map[history.Kind]int // operations that are ok, by kind
	Faults    []string             // fault names; each must begin the text of some fault event
}

// Coverage returns the checker for the harness itself: a run in which too little happened is
// inconclusive, whatever the other checkers say.
func Coverage(need Need) Checker {
	return func(h *history.History) Finding {
		ops := withoutAsides(h)
		var missing []string
		atLeast := func(want int, what string, like func(*history.Op) bool) {
			if have := slicesx.Count(ops, like); have < want {
				missing = append(missing, fmt.Sprintf("%s %s, but the test needs %d", describe.Plural(have, "operation"), what, want))
			}
		}
		atLeast(need.OK, "succeeded", func(op *history.Op) bool { return op.Outcome == history.OK })
		atLeast(need.Unknown, "had an unknown outcome", func(op *history.Op) bool { return op.Outcome == history.Unknown })
		atLeast(need.Conflicts, "had a conflict", func(op *history.Op) bool { return op.Status == history.Conflict })
		for _, kind := range slices.Sorted(maps.Keys(need.Kinds)) {
			atLeast(need.Kinds[kind], fmt.Sprintf("of type %s succeeded", kind), func(op *history.Op) bool { return op.Outcome == history.OK && op.Kind == kind })
		}
		for _, name := range need.Faults {
			if !slices.ContainsFunc(h.Events, func(e history.Event) bool { return isFault(e, name) }) {
				missing = append(missing, fmt.Sprintf("the fault %q was never injected", name))
			}
		}
		if len(missing) > 0 {
			return coverageChecker.inconclusive("too little happened: %s", strings.Join(missing, "; "))
		}
		return coverageChecker.pass()
	}
}

// withoutAsides returns the operations of the loads, in the order of their calls.
func withoutAsides(h *history.History) []*history.Op {
	return slices.DeleteFunc(inCallOrder(h.Ops), func(op *history.Op) bool { return op.Phase == cause.AsidePhase })
}

// isFault reports whether e is the named fault: its text is the name, alone or followed by a space
// or punctuation.
func isFault(e history.Event, name string) bool {
	rest, ok := strings.CutPrefix(e.Text, name)
	return e.Kind == history.Fault && ok && (rest == "" || strings.ContainsAny(rest[:1], " :,;("))
}

// StartedEmpty checks the harness's first look: the first operation of a run must scan everything
// and find nothing. A store that still holds the keys of another run would make every verdict
// wrong.
func StartedEmpty(h *history.History) Finding {
	ops := withoutAsides(h)
	if len(ops) == 0 {
		return empty.inconclusive("nothing happened")
	}
	first := ops[0]
	switch {
	case first.Kind != history.Scan || first.Key != "" || first.After != "" || first.Outcome != history.OK:
		return empty.inconclusive("the run did not begin with a full scan")
	case len(first.Items) > 0:
		return empty.inconclusive("the store was not empty when the run began: it held %s", quote(first.Items[0].Key))
	}
	return empty.pass()
}
