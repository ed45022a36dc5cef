package clustersim

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// Seeds draws n plans and carries them out one after another. If one does not turn out as the
// scenario says, Seeds stops and returns its report. Otherwise it returns the report of the first
// run that breaks the expected promise, or of the last run, with the coverage and the seconds of
// all runs added up. While one of the scenario's Needs is missing, there are more runs: see simcheck.Batches.
//
// If quick is set, Seeds stops as soon as it has seen the expected broken promise or, if none is
// expected, all of the scenario's Needs. It also skips running the first plan twice to see whether
// it comes out the same.
func (s Scenario) Seeds(column string, first uint64, n int, quick, detailed bool) (*Report, error) {
	s.Needs = s.needs(column)
	var shows *Report
	coverage, seconds := map[string]int{}, 0.0
	for i := range simcheck.Batches(max(n, 1), 1, func() bool { return s.isInconclusive(shows, coverage, n) }) {
		p, err := s.Draw(column, first+uint64(i))
		if err != nil {
			return nil, err
		}
		r, err := Run(p, detailed)
		if err == nil && i == 0 && n > 1 && !quick {
			err = r.again(p)
		}
		if err != nil || !s.expects(r) {
			return r, err
		}
		for what, n := range r.Coverage {
			coverage[what] += n
		}
		seconds += r.Seconds
		if shows == nil || shows.Verdict == check.Pass {
			shows = r
		}
		if quick && s.shown(r, coverage, i+1) {
			break
		}
	}
	shows.Coverage, shows.Seconds = coverage, seconds
	if s.isInconclusive(shows, coverage, n) {
		shows.Verdict, shows.Checker = check.Inconclusive, "coverage"
		shows.Reason = "too little happened: no " + strings.Join(s.missing(coverage), ", no ")
	}
	return shows, nil
}

// again carries out a report's plan once more. If the result differs, a node has done something
// that does not follow from its inputs: it has looked at a real clock, or gone through a map in the
// order of the day.
func (r *Report) again(p Plan) error {
	second, err := Run(p, false)
	if err != nil || second.Hash == r.Hash {
		return err
	}
	r.Verdict, r.Checker = check.Violation, "replay"
	r.Reason = fmt.Sprintf("the same plan ran twice with different results: %s. A node is not deterministic: look for a real clock, or iteration over a map", firstDifference(r.History, second.History))
	r.Findings = append(r.Findings, check.Finding{Checker: r.Checker, Verdict: r.Verdict, Reason: r.Reason})
	r.History.Events = append(r.History.Events, history.Event{Kind: history.Broken, Node: simcheck.Inside, Code: r.Checker, Text: r.Checker + ": " + r.Reason})
	return nil
}

// firstDifference describes the first operation that two runs of a plan do not have in common.
func firstDifference(a, b *history.History) string {
	for i := range min(len(a.Ops), len(b.Ops)) {
		if one, other := operation(a.Ops[i]), operation(b.Ops[i]); one != other {
			return fmt.Sprintf("once it had “%s”, and once “%s”", one, other)
		}
	}
	if len(a.Ops) != len(b.Ops) {
		return fmt.Sprintf("once it had %d operations, and once %d", len(a.Ops), len(b.Ops))
	}
	return "the clients saw the same, but the messages or the disks were different"
}

// expects reports whether a run may turn out like r: no promise is broken but the expected one.
func (s Scenario) expects(r *Report) bool {
	return !slices.ContainsFunc(r.Findings, func(f check.Finding) bool {
		return f.Verdict != check.Pass && (f.Verdict != check.Violation || f.Checker != s.Broken[r.Column])
	})
}

// shown reports whether n runs have shown what the scenario is about.
func (s Scenario) shown(last *Report, coverage map[string]int, n int) bool {
	if s.Broken[last.Column] != "" {
		return last.Verdict == check.Violation
	}
	return n >= s.Quick && len(s.missing(coverage)) == 0
}

// missing returns the Needs that have not come up.
func (s Scenario) missing(coverage map[string]int) []string {
	return slices.DeleteFunc(slices.Clone(s.Needs), func(what string) bool { return coverage[what] > 0 })
}

// isInconclusive reports whether n seeds have passed although one of the Needs never came up. A
// single seed is exempt: somebody chose it on purpose.
func (s Scenario) isInconclusive(r *Report, coverage map[string]int, n int) bool {
	return n > 1 && r.Verdict == check.Pass && len(s.missing(coverage)) > 0
}
