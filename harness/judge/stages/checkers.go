package stages

import (
	"slices"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
	"zeyrho/harness/util/slicesx"
)

// This file holds the common checkers: what was acknowledged is there, and what was refused never shows.

// commonCheckers returns them, in the order in which their findings explain most. It leaves out only those
// whose guarantee the store of t does not give.
func (t Test) commonCheckers() (all []check.Checker) {
	if !kinds[t.Kind].fixture {
		return nil
	}
	if t.hasFixture() {
		all = append(all, fixture.Ended, check.Durable)
	}
	if !t.versionsMayRepeat {
		all = append(all, workload.Linearizable)
	}
	if !t.sharded { // these two need one counter for all keys
		all = append(all, check.Versions, check.Scans)
	}
	return append(all, check.Once, check.Serializable)
}

// Judge runs all checkers of t on a history; see rig.Judge.
func (t Test) Judge(h *history.History) []check.Finding { return rig.Judge(h, t.AllCheckers(), "") }

// AllCheckers returns the test's own checkers and the common ones.
func (t Test) AllCheckers() []check.Checker {
	own := slicesx.Map(t.Checkers, nameOf)
	common := slices.DeleteFunc(t.commonCheckers(), func(c check.Checker) bool { return slices.Contains(own, nameOf(c)) })

	at := len(own)
	for at > 0 && countsAnswers(own[at-1]) {
		at--
	}
	return slices.Concat(t.Checkers[:at], common, t.Checkers[at:])
}

// countsAnswers reports whether a checker objects to missing answers. A wrong answer says more, so the common
// checkers come before those that end a list.
func countsAnswers(checker string) bool {
	return slices.Contains([]string{cause.AnsweredChecker, cause.GapChecker, cause.LivenessChecker, cause.CoverageChecker}, checker)
}

// nameOf returns the name that the findings of c have.
func nameOf(c check.Checker) string { return c(new(history.History)).Checker }
