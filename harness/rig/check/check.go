// Package check holds the checkers, which look for violations in a history: of linearizability, durability,
// isolation, availability and more.
//
// A checker looks at a history and nothing else. It shares no code with the steps it judges. Each
// checker's comment says what it promises to see and what it cannot see. None raises a false alarm:
// something merely suspicious is not a violation. And a question that could not be decided is
// inconclusive, never a pass.
package check

import (
	"cmp"
	"fmt"
	"slices"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// Verdict is the conclusion of a checker, or of a whole run.
type Verdict string

// The verdicts.
const (
	Pass         Verdict = "pass"
	Violation    Verdict = "violation"
	Inconclusive Verdict = "inconclusive"
)

// Finding is what one checker has to say about one history.
type Finding struct {
	Checker string  `json:"checker"`
	Verdict Verdict `json:"verdict"`
	Reason  string  `json:"reason,omitempty"` // a sentence; empty when it passed
	Ops     []int   `json:"ops,omitempty"`    // ids of the operations that show it

	// Cause tells apart the violations of one checker, for a program. If the finding reports an event,
	// it is that event's Code. Most findings have none.
	Cause string `json:"cause,omitempty"`

	// Waits holds the times that a checker of speed objects to: when each began and ended, in nanoseconds since
	// the run began. It is nil in any other finding.
	Waits [][2]int64 `json:"-"`
}

// Checker judges a history. It must not change it.
type Checker func(h *history.History) Finding

// Only shows a checker only the wanted operations.
func Only(wanted func(history.Op) bool, c Checker) Checker {
	unwanted := func(op history.Op) bool { return !wanted(op) }
	return func(h *history.History) Finding {
		if !slices.ContainsFunc(h.Ops, unwanted) {
			return c(h)
		}
		some := *h
		some.Ops = slices.DeleteFunc(slices.Clone(h.Ops), unwanted)
		return c(&some)
	}
}

// Judge runs every checker on h. A malformed history gets a single, inconclusive finding: the
// harness is at fault, and nothing that follows from the history can be trusted. So does a history
// whose scans, taken together, find more than ten million of its keys absent. An answer that
// does not fit its request is a violation in any run, and the only finding.
func Judge(h *history.History, checkers ...Checker) []Finding {
	if err := history.Validate(*h); err != nil {
		return []Finding{{Checker: "history", Verdict: Inconclusive, Reason: err.Error()}}
	}
	if f := checkAnswersFit(h); f.Verdict != Pass {
		return []Finding{f}
	}
	if n := countOmittedKeys(h); n > maxOmittedKeys {
		return []Finding{finder("history").inconclusive(
			"its pages say %d times that a key is absent, and at most %d can be checked; record a shorter run, or scan narrower ranges", n, maxOmittedKeys)}
	}
	return slicesx.Map(checkers, func(c Checker) Finding { return c(h) })
}

// All returns the finding that decides a run: the first violation, failing that the first
// inconclusive finding, and failing that a pass. If nothing was checked, nothing was shown, so the
// result is inconclusive.
func All(findings []Finding) Finding {
	if len(findings) == 0 {
		return Finding{Checker: "all", Verdict: Inconclusive, Reason: "nothing was checked"}
	}
	for _, v := range []Verdict{Violation, Inconclusive} {
		if i := slices.IndexFunc(findings, func(f Finding) bool { return f.Verdict == v }); i >= 0 {
			return findings[i]
		}
	}
	return Finding{Checker: "all", Verdict: Pass}
}

// The phases of a run that checkers ask for by name.
const (
	Liveness = "liveness" // after everything is healed
	Quiet    = "quiet"    // the writes have stopped; everything is read once
)

// inCallOrder returns ops in the order of their calls. They are large, so checkers pass them
// around as pointers into the history.
func inCallOrder(ops []history.Op) []*history.Op {
	out := make([]*history.Op, len(ops))
	for i := range ops {
		out[i] = &ops[i]
	}
	slices.SortStableFunc(out, func(a, b *history.Op) int { return cmp.Compare(a.Call, b.Call) })
	return out
}

// finder makes the findings of one checker.
type finder string

// The checkers. Those whose findings the judge tells apart take their names from package cause.
const (
	answeredChecker     finder = cause.AnsweredChecker
	bankChecker         finder = cause.BankChecker
	convergenceChecker  finder = "convergence"
	countersChecker     finder = cause.CounterChecker
	coverageChecker     finder = cause.CoverageChecker
	durabilityChecker   finder = cause.DurabilityChecker
	empty               finder = "empty"
	gap                 finder = cause.GapChecker
	isolationChecker    finder = "isolation"
	linChecker          finder = cause.LinearizabilityChecker
	livenessChecker     finder = cause.LivenessChecker
	modelChecker        finder = cause.ModelChecker
	onCallChecker       finder = "on-call"
	replicasChecker     finder = "replicas"
	scansChecker        finder = cause.ScanChecker
	serializableChecker finder = cause.SerializabilityChecker
	sessionChecker      finder = "session"
	sessionsChecker     finder = cause.SessionsChecker
	tornChecker         finder = "torn"
	versionsChecker     finder = cause.VersionsChecker
)

func (name finder) pass() Finding { return Finding{Checker: string(name), Verdict: Pass} }

func (name finder) violation(ops []int, format string, args ...any) Finding {
	return Finding{Checker: string(name), Verdict: Violation, Reason: fmt.Sprintf(format, args...), Ops: ops}
}

// during returns f, which objects to waits.
func (f Finding) during(waits ...[2]int64) Finding {
	f.Waits = waits
	return f
}

func (name finder) inconclusive(format string, args ...any) Finding {
	return Finding{Checker: string(name), Verdict: Inconclusive, Reason: fmt.Sprintf(format, args...)}
}

// Cited returns the operations that show one of the findings, in the order of h.
func Cited(h history.History, findings ...Finding) []history.Op {
	return slicesx.Filter(h.Ops, func(op history.Op) bool {
		return slices.ContainsFunc(findings, func(f Finding) bool { return slices.Contains(f.Ops, op.ID) })
	})
}
