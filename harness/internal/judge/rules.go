package judge

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/describe"
	"zeyrho/harness/internal/ink"
	"zeyrho/harness/internal/judge/raft/raftrules"
	"zeyrho/harness/internal/printed"
)

// ruleLines returns what follows the verdict on the conversations: a line for each rule, and then
// the conversation of the first that was broken. Among other tests, the rules that were kept are
// listed only if another was broken.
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
		return text + j.newTraceback(v.History)
	}

	saw, rule, _ := strings.Cut(v.finding.Reason, "\n")
	var words []string
	if tb, found := printed.FirstTraceback(v.History); found {
		words = tb.Quote()
	} else if _, last, said := strings.Cut(v.Said, "\n"); said {
		words = append([]string{"Its last words:"}, strings.Split(last, "\n")...)
	}
	steps := j.nextSteps(test, v.finding, v.Outcome, file)
	return text + "\n" + indent(transcript(v.History), describe.Wrap(saw, wrapWidth), words, describe.Wrap(rule, wrapWidth), steps)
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

// transcript returns the end of a conversation, a line for each event.
func transcript(h history.History) []string {
	const most = 24
	var lines []string
	for _, e := range h.Events {
		switch {
		case e.Kind == history.Message && e.Until == 0:
			lines = append(lines, fmt.Sprintf("  %s → %s  %s (the judge drops it)", e.Node, e.To, e.Text))
		case e.Kind == history.Message:
			lines = append(lines, fmt.Sprintf("  %s → %s  %s", e.Node, e.To, e.Text))
		case e.Kind == history.Note, e.Kind == history.Fault:
			lines = append(lines, fmt.Sprintf("  %s       %s", e.Node, e.Text))
		}
	}
	lines = foldRepetitions(lines)
	if len(lines) > most {
		lines = slices.Concat([]string{"  …"}, lines[len(lines)-most:])
	}
	if len(lines) == 0 {
		return nil
	}
	heading := "The conversation of the first ✗"
	if strings.Contains(strings.Join(lines, ""), "@") {
		heading += " (5@2 is entry 5, of term 2)"
	}
	return append([]string{heading + ":"}, lines...)
}

// foldRepetitions replaces a run of lines that only repeat recent ones, as heartbeats and retries do.
// A short run stays, because the same test may get another answer.
func foldRepetitions(lines []string) (folded []string) {
	const recent, short = 8, 3
	for len(lines) > 0 {
		before := folded[max(0, len(folded)-recent):]
		run := slices.IndexFunc(lines, func(line string) bool { return !slices.Contains(before, line) })
		if run < 0 {
			run = len(lines)
		}
		if run > short {
			folded = append(folded, fmt.Sprintf("           … %d more like these", run))
		} else {
			run = max(run, 1)
			folded = append(folded, lines[:run]...)
		}
		lines = lines[run:]
	}
	return folded
}
