package rig

import (
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/feature"
)

// Judge runs a test's checkers on a history. A program that crashed by itself is a violation in
// every test, and so is whatever an adapter has seen go wrong. If the harness had trouble, that is a
// finding too: such a run proves nothing. planned names the checker that must see a violation, or is "".
func Judge(h *history.History, checkers []check.Checker, planned string) []check.Finding {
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
				ends = append(ends, excuseIfStarved(h, crash, &e, false))
			}
		case history.Overdue:
			ends = append(ends, JudgeOverdue(h, e))
		case history.Trouble:
			ends = append(ends, check.Finding{Checker: cause.HarnessChecker, Verdict: check.Inconclusive, Reason: e.Text})
		}
	}
	for i, f := range findings {
		findings[i] = excuseIfStarved(h, f, nil, f.Checker == planned)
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

// JudgeOverdue judges a wait in vain, which began e.Value seconds before e.
func JudgeOverdue(h *history.History, e history.Event) check.Finding {
	e.Late = true
	return excuseIfStarved(h, check.Finding{Checker: cause.OverdueChecker, Verdict: check.Violation, Reason: e.Text}, &e, false)
}
