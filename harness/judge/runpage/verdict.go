package runpage

import (
	"slices"
	"strings"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/plain"
)

// verdict is what the judge has said about a run. The page leads with it, word for word.
type verdict struct {
	checker  string      // the checker whose finding has decided
	Sentence paragraph   // what went wrong
	Remarks  []paragraph // the hint, and whatever else the judge has added
	Finding  finding     // for the operations that show it
}

// paragraph is some prose and the lines that it quotes. Either may be empty.
type paragraph struct{ Prose, Quote string }

// verdictOf returns the judge's verdict, or nil if events hold none.
func verdictOf(events []history.Event) (v *verdict) {
	for _, e := range events {
		if e.Kind != cause.Verdict {
			continue
		}
		prose, quote, _ := strings.Cut(plain.Printable(e.Text), "\n")
		if v == nil {
			v = &verdict{checker: e.Node, Sentence: paragraph{prose, quote}}
		} else {
			v.Remarks = append(v.Remarks, paragraph{prose, quote})
		}
	}
	return v
}

// restsOn reports whether f is the finding that has decided.
func (v *verdict) restsOn(f check.Finding) bool {
	return v != nil && f.Checker == v.checker && f.Verdict == check.Violation
}

// setsAside reports whether the judge has passed over what a checker found. It blames a broken rule
// of Raft before all else, unless a script knows better: then the rule's words would mislead.
func (v *verdict) setsAside(checker string) bool {
	return v != nil && checker == raftwatch.Checker && v.checker != checker
}

// worthShowing returns the findings that add something to the verdict. A checker that found nothing vouches for
// nothing: the failure has cut the run short, and a script sees more than the history holds.
func (v *verdict) worthShowing(findings []check.Finding) []check.Finding {
	if v == nil {
		return findings
	}
	return slices.DeleteFunc(slices.Clone(findings), func(f check.Finding) bool {
		return f.Verdict != check.Violation || v.setsAside(f.Checker)
	})
}

// heading returns a checker's name for people. Any other name stays as it is.
func heading(checker string) string {
	if checker == guide.ScriptChecker {
		return "the test's own check"
	}
	return raftwatch.Heading(checker)
}
