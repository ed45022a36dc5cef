package judge

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// This file sums up a run with -raft: how many bugs there are, or what was shown. The last lines make sense on their own.

// bugNarratives returns the narrative of each bug that the test rules has found, or "".
func (v verdict) bugNarratives() (text string) {
	for i, e := range eventsOf(v.History, cause.BugNarrative) {
		paragraphs := slicesx.Map(strings.Split(e.Text, "\n\n"), wrapUnlessQuoted)
		text += fmt.Sprintf("\n     Bug %d\n%s", i+1, indent(paragraphs...))
	}
	return text
}

// wrapUnlessQuoted wraps each line of text that does not begin with a space.
func wrapUnlessQuoted(text string) (lines []string) {
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(line, " ") {
			lines = append(lines, plain.Printable(line))
		} else {
			lines = append(lines, wrap(line)...)
		}
	}
	return lines
}

// describeBugs says how many bugs a red test has found, and what each is.
func (v verdict) describeBugs() []string {
	bugs := eventsOf(v.History, cause.BugSummary)
	if bugs == nil || v.finding.Checker != raftrules.Name {
		heading := fmt.Sprintf("The judge found a bug in your Raft, in the test %s, and stopped there:", v.Name)
		return slices.Concat(wrap(heading), listItem("  ", v.findingInBrief()))
	}

	broken := len(rulesMarked(v.History, raftrules.Broken))
	heading := fmt.Sprintf("Your Raft breaks %d rules. It looks like %s:", broken, describe.Plural(len(bugs), "bug"))
	if broken == 1 {
		heading = "The judge found 1 bug in your Raft:"
	}
	lines := []string{heading}
	for i, e := range bugs {
		lines = append(lines, listItem(fmt.Sprintf("  %d. ", i+1), e.Text)...)
	}
	if len(bugs) > 1 {
		lines = append(lines, "One bug can show in two ways, so fix the first and run the judge again.")
	}
	return lines
}

// findingInBrief returns what a checker saw, without quotes and advice. If there is only a quote, it returns the test's question.
func (v verdict) findingInBrief() string {
	said := guide.WithoutQuote(findingSentence(v.finding, v.Outcome))
	if said == "" {
		return v.Asks
	}
	if brokeRule(v.finding) {
		said = v.finding.Reason
	}
	if v.finding.Cause != cause.CrashPoint { // that begins with what the judge did, and ends with what the node did
		said, _, _ = strings.Cut(said, ". ")
	}
	return strings.TrimRight(said, ".:") + "."
}

// listItem wraps text after a label, and indents its further lines as far.
func listItem(label, text string) []string {
	lines := plain.Wrap(text, wrapWidth-len(label))
	for i, line := range lines {
		lines[i], label = label+line, strings.Repeat(" ", len(label))
	}
	return lines
}

// ordeals names what a cluster has come through if a test is green, and was run in full.
var ordeals = []struct{ test, what string }{
	{"leader-dies", "crashes"},
	{"on-the-disks", "power failures"},
	{"split", "network partitions"},
	{"leader-paused", "pauses"},
	{"late-message", "late messages"},
}

// anyRaftSummary sums up a run with -raft in which no guarantee was broken.
func anyRaftSummary(all verdictList) string {
	if all.has(grade.Inconclusive) {
		return "No bug was found in your Raft, but a test marked ? was inconclusive." + all.describeNotTested()
	}
	var passed, kept int
	for _, v := range all {
		if v.result == grade.Pass {
			passed++
			kept += len(rulesMarked(v.History, raftrules.Kept))
		}
	}
	var survived []string
	for _, o := range ordeals {
		if slices.ContainsFunc(all, func(v verdict) bool { return v.Name == o.test && v.result == grade.Pass && v.partsNotTested() == nil }) {
			survived = append(survived, o.what)
		}
	}

	text := fmt.Sprintf("No bug was found in your Raft, in %s.", describe.Plural(passed, "test"))
	if len(all) > 0 && all[0].result == grade.Skipped && all[0].mapRemarks() != nil {
		text = fmt.Sprintf("No verdict on Raft's rules yet: the judge cannot read your messages, and its first lines say what would help. "+
			"In %s, your clients saw nothing wrong.", describe.Plural(passed, "test"))
	}
	if kept > 0 {
		text += fmt.Sprintf(" It followed %s while the judge played the other nodes.", describe.Plural(kept, "rule"))
	}
	if survived != nil {
		text += fmt.Sprintf(" As a cluster, it lost no acknowledged write through %s.", plain.List(survived))
	}
	return text + all.describeNotTested()
}
