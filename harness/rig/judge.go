package rig

import (
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

// Judge runs a test's checkers on a history. A program that crashed by itself is a violation in
// every test, and so is whatever an adapter has seen go wrong. If the harness had trouble, that is a
// finding too: such a run proves nothing. planned names the checker that must see a violation, or is "".
func Judge(h *history.History, checkers []check.Checker, planned string) []check.Finding {
	findings := judgeFirstComplaints(h, checkers, planned)
	if !slices.ContainsFunc(findings, isExcused) {
		return findings
	}

	// A checker names only its first complaint. If that is excused, it must not hide the next.
	rest := withoutExplainedWaits(*h, planned)
	for _, next := range judgeFirstComplaints(&rest, checkers, planned) {
		i := slices.IndexFunc(findings, func(f check.Finding) bool { return f.Checker == next.Checker && isExcused(f) })
		if i >= 0 && next.Verdict == check.Violation {
			findings[i] = next
		}
	}
	return findings
}

func judgeFirstComplaints(h *history.History, checkers []check.Checker, planned string) []check.Finding {
	findings := check.Judge(h, checkers...)
	var panics, ends []check.Finding // a panic comes before its symptoms; ends says why the run ended early
	for _, e := range h.Events {
		switch e.Kind {
		case history.Broken:
			if e.Node == cause.RestChecker || e.Node == cause.SecondActChecker {
				findings = append(findings, check.Witness(e.Node)(h))
			}
			if e.Node == cause.RaftChecker { // the cause comes before its symptoms
				findings = slices.Insert(findings, 0, check.Witness(cause.RaftChecker)(h))
			}
		case history.Crash:
			crash := check.Finding{Checker: cause.CrashChecker, Verdict: check.Violation, Reason: describeCrash(h, e), Cause: e.Code}
			if panicked.MatchString(e.Text) {
				panics = append(panics, crash)
			} else {
				ends = append(ends, excuse(h, crash, waitsOfEvent(e), false))
			}
		case history.Overdue:
			ends = append(ends, JudgeOverdue(h, e))
		case history.Trouble:
			ends = append(ends, check.Finding{Checker: cause.HarnessChecker, Verdict: check.Inconclusive, Reason: e.Text})
		}
	}
	for i, f := range findings {
		findings[i] = excuse(h, f, waitsOf(h, f), f.Checker == planned)
	}
	return slices.Concat(panics, findings, ends)
}

// describeCrash returns the sentence for the event of a crash.
func describeCrash(h *history.History, e history.Event) string {
	if h.Header.Column == feature.YourServer && e.Node == ServerName {
		return "Your store " + e.Text
	}
	return strings.TrimSpace(e.Node + " " + e.Text)
}

// panicked matches the words with which a crash reports a panic.
var panicked = regexp.MustCompile(`\b(panic|fatal error)\b`)

// JudgeOverdue judges the wait in vain that e tells of.
func JudgeOverdue(h *history.History, e history.Event) check.Finding {
	return excuse(h, check.Finding{Checker: cause.OverdueChecker, Verdict: check.Violation, Reason: e.Text}, []wait{waitBefore(e)}, false)
}
