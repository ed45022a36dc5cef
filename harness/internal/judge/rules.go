package judge

import (
	"strings"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/judge/raft/raftrules"
	"zeyrho/harness/internal/text/describe"
	"zeyrho/harness/internal/text/ink"
	"zeyrho/harness/internal/text/printed"
)

// ruleLines returns what follows the verdict on the conversations: a line for each rule, and then
// the conversation of the first that was broken or, for any Raft, the story of each bug. Among other
// tests, the rules that were kept are listed only if another was broken.
func (j *judgeRun) ruleLines(test placedTest, v verdict, file string) string {
	var text string
	broken := v.finding.Verdict == check.Violation
	for _, e := range v.History.Events {
		mark := raftrules.Verdict(e.Code)
		if e.Kind == raftrules.Name && (mark != raftrules.Kept || broken || j.onlyScenario != "") {
			text += "\n     " + paintRule(mark, e.Text)
		}
	}
	switch {
	case v.finding.Verdict != check.Pass && v.finding.Checker != raftrules.Name: // the run itself went wrong
		return text + "\n" + j.explainVerdict(test, v.finding, v.Outcome, file)
	case !broken:
		return text + adviseOnGuesses(v.History) + j.newTraceback(v.History)
	}

	steps := j.nextSteps(test, v.finding, v.Outcome, file)
	if stories := v.bugStories(); stories != "" {
		return text + "\n" + stories + indent(steps)
	}
	saw, rule, _ := strings.Cut(v.finding.Reason, "\n")
	var words []string
	if tb, found := printed.FirstTraceback(v.History); found {
		words = tb.Quote()
	} else if _, last, said := strings.Cut(v.Said, "\n"); said {
		words = append([]string{"Its last words:"}, strings.Split(last, "\n")...)
	}
	conversation := raftrules.Transcript("The conversation of the first ✗", v.History.Events)
	return text + "\n" + indent(adviseOnLaterRules(v.History), conversation, describe.Wrap(saw, wrapWidth), words, describe.Wrap(rule, wrapWidth), steps)
}

const guessAdvice = "A – that names a guess is not a pass. That conversation went wrong, and the judge cannot tell whether its guess or a bug of yours " +
	"is the cause. To get a verdict, take the named fields out of your messages for one run, or give them a meaning that the judge knows: " +
	"see “One rule at a time” in docs/your-own-store.md."

// adviseOnGuesses returns a paragraph if a guess has excused a rule, or "".
func adviseOnGuesses(h history.History) string {
	if eventsOf(h, cause.Excused) == nil {
		return ""
	}
	return "\n" + indent(describe.Wrap(guessAdvice, wrapWidth))
}

// adviseOnLaterRules returns a paragraph if several rules were broken.
func adviseOnLaterRules(h history.History) []string {
	if strings.Count(listBrokenRules(h), "\n") < 2 {
		return nil
	}
	return describe.Wrap("Start with the first ✗. The later ones may follow from the same bug, even if your code for their rules is right.", wrapWidth)
}

func paintRule(v raftrules.Verdict, line string) string {
	switch v {
	case raftrules.Kept:
		return ink.Kept.On(line)
	case raftrules.Broken:
		return ink.Broken.On(line)
	case raftrules.Unknown:
		return ink.Undecided.On(line)
	}
	return line
}
