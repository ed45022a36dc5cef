package judge

import (
	"io"
	"slices"
	"strings"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/runpage"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/judge/stages/heldwrites"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
)

// keepFailure writes the history of a run that has broken a guarantee, and its page. The history ends
// with what the terminal has said, so that any page of it leads with that.
func (t *options) keepFailure(v verdict, file string) error {
	h := v.History
	h.Header.Store = t.storeDigest()
	h.Events = slices.Clone(h.Events)
	for _, text := range t.verdictParagraphs(v) {
		if text != "" {
			h.Events = append(h.Events, history.Event{Kind: cause.Verdict, Node: v.finding.Checker, Text: text})
		}
	}
	if err := cmdline.WriteHistory(file, h); err != nil {
		return err
	}
	wasCutShort := func(f check.Finding) bool { return f.Verdict == check.Inconclusive } // the failure has ended the run
	findings := slices.DeleteFunc(slices.Clone(v.Findings), wasCutShort)
	return cmdline.WriteTo(historyPagePath(file), func(w io.Writer) error {
		return runpage.Write(w, &h, findings, runpage.Options{Question: v.Asks})
	})
}

// verdictParagraphs returns what the terminal says about a violation, apart from what the page draws.
// Some paragraphs may be empty.
func (t *options) verdictParagraphs(v verdict) []string {
	f := v.finding
	if f.Checker == raftrules.Name {
		saw, rule, _ := strings.Cut(f.Reason, "\n")
		var broken string
		for _, line := range rulesMarked(v.History, raftrules.Broken) {
			broken += "\n" + line
		}
		if eventsOf(v.History, cause.BugSummary) != nil {
			return []string{saw, rule, "\n" + strings.Join(v.describeBugs(), "\n"), broken}
		}
		return []string{saw, rule, broken}
	}
	paragraphs := []string{findingSentence(f, v.Outcome), heldwrites.CaseOf(f, v.History)}
	paragraphs = append(paragraphs, textsOf(v.History, stages.Figure)...)
	if fixture.ReachedEnding(v.History) && v.Kind != stages.Script {
		paragraphs = append(paragraphs, inTheEnding)
	}
	paragraphs = slices.Concat(paragraphs, textsOf(v.History, probeKinds...), t.advise(v.placedTest, f, v.Outcome))
	return append(paragraphs, strings.Join(quoteLosses(f, v.History), "\n"))
}
