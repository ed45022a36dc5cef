package check

import (
	"slices"

	"zeyrho/harness/rig/history"
)

// CutShort is the error of an operation that was under way when the harness ended the run.
// The store is not to blame for it.
const CutShort = "the harness ended the run"

// Answered returns the checker for phases in which nothing is broken. In those, every operation
// must be answered and none refused. Without this checker, a store that crashes now and then, or
// turns every tenth request away, could pass all the others: what never happened cannot be wrong.
func Answered(phases ...string) Checker {
	return func(h *history.History) Finding {
		for _, op := range h.Ops {
			if op.Outcome == history.OK || op.Error == CutShort || !slices.Contains(phases, op.Phase) {
				continue
			}
			what := "failed"
			if op.Outcome == history.Unknown {
				what = "had an unknown outcome"
			}
			return answeredChecker.violation([]int{op.ID}, "no fault was active in the phase %q, but a %s of %s by client %d at %s %s: %s",
				op.Phase, op.Kind, quote(op.Key), op.Client, formatInstant(op.Call), what, op.Error)
		}
		return answeredChecker.pass()
	}
}
