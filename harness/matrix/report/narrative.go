package report

import (
	"fmt"
	"io"
	"strings"
	"time"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// WriteNarrative prints the events of a run and, for each phase, a tally of the operations' outcomes.
func WriteNarrative(w io.Writer, h history.History) {
	for _, e := range h.Events {
		switch {
		case e.Frequent(), e.Kind == history.Broken, e.Kind == cause.Verdict, e.Kind == history.Seen && e.Text == describe.AsGuaranteed: // shown with the findings
		case e.Kind == history.Fault:
			fmt.Fprintf(w, "  %s    %s\n", clock(e.At), plain.Printable(where(e)+describe.Fault(e.Text)))
		case e.Kind == history.Phase:
			fmt.Fprintf(w, "  %s  %s%s\n", clock(e.At), plain.Printable(e.Text), tallied(h.Ops, e.Text))
		default:
			fmt.Fprintf(w, "  %s    %s\n", clock(e.At), plain.Printable(where(e)+e.Text))
		}
	}
}

// where returns a prefix that names the event's node, or its link.
func where(e history.Event) string {
	switch {
	case e.To != "":
		return e.Node + " → " + e.To + ": "
	case e.Node == simcheck.Inside:
		return "invariants: "
	case e.Node != "":
		return e.Node + ": "
	}
	return ""
}

// tallied formats a phase's tally of outcomes. It returns "" if the phase had no operations.
func tallied(ops []history.Op, phase string) string {
	text := ""
	for _, o := range []struct {
		outcome history.Outcome
		word    string
	}{{history.OK, "ok"}, {history.Fail, "refused"}, {history.Unknown, "unknown"}} {
		if n := slicesx.Count(ops, func(op history.Op) bool { return op.Phase == phase && op.Outcome == o.outcome }); n > 0 {
			text += fmt.Sprintf(", %d %s", n, o.word)
		}
	}
	return strings.Replace(text, ",", ":", 1)
}

// clock prints an instant of a run.
func clock(ns int64) string { return fmt.Sprintf("%7.3fs", time.Duration(ns).Seconds()) }

// WriteFindings prints every checker's verdict. If a promise was broken, it leaves out the checkers
// that never got their turn.
func WriteFindings(w io.Writer, c matrix.Cell, findings []check.Finding) {
	broken := check.All(findings).Verdict == check.Violation
	for i, f := range findings {
		if saidElsewhere(findings, i) || broken && f.Reason == check.Unseen {
			continue
		}
		look := result.Good
		switch {
		case f.Verdict == check.Inconclusive:
			look = result.Inconclusive
		case f.Verdict == check.Violation && c.Expect == matrix.Fails && f.Checker == c.Checker:
			look = result.Planned
		case f.Verdict == check.Violation:
			look = result.Unexpected
		}
		fmt.Fprintf(w, "  %s\n", result.Paint(look, headline(f)))
		for _, line := range plain.Wrap(f.Reason, 74) {
			fmt.Fprintf(w, "    %s\n", line)
		}
	}
}

// headline names a finding's checker and its verdict.
func headline(f check.Finding) string {
	switch {
	case f.Checker != simcheck.Inside:
		return f.Checker + ": " + string(f.Verdict)
	case f.Verdict == check.Violation:
		return "invariant violated"
	}
	return "invariants: " + string(f.Verdict)
}

// saidElsewhere reports whether finding i is a plain pass from a checker that has already passed,
// or that has more to say elsewhere. Several checks may share one name.
func saidElsewhere(findings []check.Finding, i int) bool {
	isPlain := func(f check.Finding) bool { return f.Verdict == check.Pass && f.Reason == "" }
	for j, f := range findings {
		if i != j && f.Checker == findings[i].Checker && (j < i || !isPlain(f)) {
			return isPlain(findings[i])
		}
	}
	return false
}
