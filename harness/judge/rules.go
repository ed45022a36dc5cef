package judge

import (
	"fmt"
	"strings"

	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/util/colour"
	"zeyrho/harness/util/slicesx"
)

// ruleLines returns what follows the verdict on the conversations: the rules that matter, and then
// the conversation of the first that was broken or, for any Raft, the narrative of each bug.
func (j *judgeRun) ruleLines(test placedTest, v verdict, file string) string {
	var text string
	for _, line := range j.listRules(v) {
		text += "\n     " + line
	}
	switch {
	case v.finding.Verdict != check.Pass && v.finding.Checker != raftrules.Name: // the run itself went wrong
		return text + "\n" + j.explainVerdict(test, v.finding, v.Outcome, file)
	case v.finding.Verdict != check.Violation:
		return text + adviseOnGuesses(v.History) + j.newTraceback(v.History) + j.taskSummary(v)
	}

	steps := j.nextSteps(test, v.finding, v.Outcome, file)
	if narratives := v.bugNarratives(); narratives != "" {
		return text + "\n" + narratives + indent(steps)
	}
	saw, rule, _ := strings.Cut(v.finding.Reason, "\n")
	rule, last, said := strings.Cut(rule, "\n")
	var words []string
	if tb, found := nodeoutput.FirstTraceback(v.History); found {
		words = tb.Quote()
	} else if said {
		words = append([]string{"Its last output:"}, strings.Split(last, "\n")...)
	}
	suspicion := wrap(j.suspect(test, v.finding, v.History).String())
	conversation := raftrules.Transcript("The messages that led to the first ✗", v.History.Events)
	return text + "\n" + indent(adviseOnLaterRules(v.History), conversation, wrap(saw), words, wrap(rule), suspicion, steps)
}

// rulesMarked returns the lines of the test rules that have that mark.
func rulesMarked(h history.History, mark raftrules.Verdict) []string {
	marked := slicesx.Filter(eventsOf(h, raftrules.Name), func(e history.Event) bool { return raftrules.Verdict(e.Code) == mark })
	return slicesx.Map(marked, textOf)
}

// listRules returns a line for each rule that the reader needs to see. The others are counted,
// unless the test is green and only one among many.
func (t *options) listRules(v verdict) (lines []string) {
	isRed := v.finding.Verdict == check.Violation
	unlisted := map[raftrules.Verdict]int{}
	for _, e := range eventsOf(v.History, raftrules.Name) {
		if mark := raftrules.Verdict(e.Code); t.listsRule(mark, e.Text, isRed) {
			lines = append(lines, colour.OfMark(e.Code, e.Text))
		} else {
			unlisted[mark]++
		}
	}

	var counts []string
	if n := unlisted[raftrules.Kept]; n > 0 && (isRed || t.onlyScenario != "") {
		counts = append(counts, colour.Kept.On(fmt.Sprintf("%s %s passed", raftrules.Kept, describe.Plural(n, "other rule"))))
	}
	if n := unlisted[raftrules.Skipped]; n > 0 {
		counts = append(counts, fmt.Sprintf("%s %s not tested", raftrules.Skipped, describe.Plural(n, "rule")))
	}
	return append(lines, counts...)
}

// listsRule reports whether a rule gets a line of its own.
func (t *options) listsRule(mark raftrules.Verdict, line string, isRed bool) bool {
	switch {
	case mark == raftrules.Skipped: // beside a ✗, most say only that they need the broken rule; but any Raft also gets advice
		return !isRed || t.anyRaft
	case mark != raftrules.Kept:
		return true
	case isRed:
		return false
	case t.lastRules != (stageTask{}):
		return strings.HasPrefix(line, fmt.Sprintf("%s %v ", mark, t.lastRules))
	}
	return t.onlyScenario != ""
}

const guessAdvice = "A – that names a guess is not a pass. That test failed, and the judge cannot tell whether its guess or a bug of yours " +
	"is the cause. To get a verdict, take the named fields out of your messages for one run, or give them a meaning that the judge knows: " +
	"see “One rule at a time” in docs/your-own-store.md."

// adviseOnGuesses returns a paragraph if a guess has excused a rule, or "".
func adviseOnGuesses(h history.History) string {
	if eventsOf(h, cause.Excused) == nil {
		return ""
	}
	return "\n" + indent(wrap(guessAdvice))
}

// adviseOnLaterRules returns a paragraph if several rules were broken.
func adviseOnLaterRules(h history.History) []string {
	if len(rulesMarked(h, raftrules.Broken)) < 2 {
		return nil
	}
	return wrap("Start with the first ✗. The later ones may follow from the same bug, even if your code for their rules is right.")
}
