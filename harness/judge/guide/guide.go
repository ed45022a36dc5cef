// Package guide holds the metadata of the judge's tests: their hints, and how they may be scheduled.
//
// Each test in package stages carries these values, so the judge never looks at a test's name.
package guide

import "strings"

// Hints are the usual causes of a red line in one test. Any of them may be empty. The judge
// replaces the word SYNC with the name of that call in the reader's language.
type Hints struct {
	// ByChecker holds a hint for each checker whose violation points to one cause.
	ByChecker map[string]string

	// Challenge is the hint for a challenge's own checker and for wrong data. It must not give the answer away.
	Challenge string

	// Unavoidable is the hint for wrong data in a test whose fault no store of its kind can survive.
	Unavoidable string

	// The remaining fields apply only to a cluster, and only to wrong data: an answer that says the
	// wrong thing, as opposed to a late answer or none.

	// WrongData is the hint for any checker that has no entry in ByChecker.
	WrongData string
	// Rule is the rule of Raft that the test tests. It is shown only if the nodes' messages could
	// not be read. Otherwise the rule itself was checked.
	Rule string
	// StaleRead is the hint for a read that is not linearizable, in a run that has lost no write.
	StaleRead string
	// EndsInElection is set if the nodes elect the next leader once they can, which is from stage 07
	// on. A wrong vote may then be what has lost a write.
	EndsInElection bool

	// AppliedTwice is for a wrong answer in a run in which the checker of sessions objects too.
	AppliedTwice string
}

// ForCheckers returns a value for Hints.ByChecker in which several checkers share one hint.
func ForCheckers(hint string, checkers ...string) map[string]string {
	hints := map[string]string{}
	for _, checker := range checkers {
		hints[checker] = hint
	}
	return hints
}

// Traits say how the judge treats a test. Most tests have none.
type Traits struct {
	Prerequisite bool // unless it passes, no later test can be run
	RunsAlone    bool // no other test may run at the same time
	StartsMany   bool // it starts as many nodes at once as the machine can serve
	Enumerates   bool // its cases come from a pairwise.Table, and it records how many pairs it has reached
	TakesLong    bool // it takes longer than most tests of its kind, and so it starts before them

	Task int // the task of a part's page that turns it green; 0 if it belongs to no part
}

// ScriptChecker is the checker of every test that is a script.
const ScriptChecker = "script"

// Unproven marks a hint that rests only on where a test went red. "" stays "".
func Unproven(hint string) string {
	if hint == "" {
		return ""
	}
	return unproven + hint
}

const unproven = "The run does not show the cause. Check this first: "

// IsUnproven reports whether Unproven has marked a hint.
func IsUnproven(hint string) bool { return strings.HasPrefix(hint, unproven) }

// Before puts a hint that has evidence before the usual one, which may be "".
func Before(hint, usual string) string {
	if usual == "" {
		return hint
	}
	return hint + " If that is not it: " + strings.TrimPrefix(usual, unproven)
}
