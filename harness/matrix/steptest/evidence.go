package steptest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// This file retells a finding. A checker argues from the wrong answer backwards, with times and whole
// values, which proves it. A reader wants the events in their order.

// byExample are the checkers whose operations speak for themselves, if there are two or three.
var byExample = []string{"durability", "linearizability", "seen writes", "session", "sessions", "versions"}

// evidence returns what the clients of a run saw, for a finding with that reason.
func evidence(r batch.Run, f check.Finding, reason string) string {
	const maxOps = 3
	ops := citedBy(r, f)
	hasManyKeys := func(op history.Op) bool { return op.Kind == history.Scan || op.Kind == history.Txn }
	if len(ops) < 2 || len(ops) > maxOps || !slices.Contains(byExample, f.Checker) || slices.ContainsFunc(ops, hasManyKeys) {
		return shortened(reason)
	}

	slices.SortStableFunc(ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	var lines []string
	for i, op := range ops {
		when := ""
		switch {
		case i == 0:
		case ops[i-1].Outcome == history.Unknown || ops[i-1].Return < op.Call:
			when = "then "
		default:
			when = "meanwhile "
		}
		lines = append(lines, when+tellOp(op))
	}
	if m := conclusion.FindStringSubmatch(reason); m != nil {
		lines = append(lines, "("+m[1]+")")
	}
	return strings.Join(lines, "\n")
}

func citedBy(r batch.Run, f check.Finding) []history.Op {
	return slicesx.Filter(r.Cited, func(op history.Op) bool { return slices.Contains(f.Ops, op.ID) })
}

// tellOp returns a request and its answer.
func tellOp(op history.Op) string {
	const maxValue = 10
	op.Value = clip(strings.TrimRight(op.Value, "."), maxValue) // dots pad a value
	who := fmt.Sprint("client ", op.Client)
	if op.Node != "" {
		who += " at " + op.Node
	}
	if op.Outcome == history.Unknown {
		return who + ": " + describe.Request(op) + " → no answer"
	}
	return who + ": " + describe.Request(op) + " → " + describe.Answer(op)
}

var (
	conclusion = regexp.MustCompile(`: ([\w ]+)(;[^:]*)?$`)
	instant    = regexp.MustCompile(`, in a request sent at [\d.]+s| \(at [\d.]+s\)|,? at \d+\.\d+s`)
	emptyBank  = regexp.MustCompile(`the accounts hold (\S+), not 0`)
	decimals   = regexp.MustCompile(`(\d\.\d\d)\d+([mµ]?s\b)`)
	padding    = regexp.MustCompile(`\.{2,}"`)
	longValue  = regexp.MustCompile(`"([^"…]{0,9})[^"]*"… \(\d+ bytes\)`)
)

// shortened returns a checker's reason without its times, and with only the beginning of a long value.
func shortened(reason string) string {
	reason = emptyBank.ReplaceAllString(reason, "the balances must sum to 0, but they sum to $1")
	reason = instant.ReplaceAllString(reason, "")
	reason = decimals.ReplaceAllString(reason, "$1$2")
	reason = padding.ReplaceAllString(reason, `"`)
	return longValue.ReplaceAllString(reason, `"$1…"`)
}

// plannedEvidence returns what was seen in a run that failed as expected, without the checker's afterthoughts.
func plannedEvidence(r batch.Run) string {
	for _, f := range r.Findings {
		if f.Verdict == check.Violation {
			reason, _, _ := strings.Cut(f.Reason, "; ")
			return evidence(r, f, reason)
		}
	}
	return ""
}
