package judge

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/describe"
	"zeyrho/harness/internal/judge/grade"
	"zeyrho/harness/internal/judge/raft/raftrules"
	"zeyrho/harness/internal/judge/stages"
)

// This file says what a run has shown, and what it could not ask.

// partsNotAsked returns a sentence for each part of a green question that could not be asked.
func (v verdict) partsNotAsked() (all []string) {
	if v.result != grade.Pass {
		return nil
	}
	for _, e := range eventsOf(v.History, cause.Gap) {
		all = append(all, "Asked only in part: "+e.Text+".")
	}
	return all
}

// skippedRules says how many of the conversations could not be held, or returns "".
func (v verdict) skippedRules() string {
	n := 0
	for _, e := range eventsOf(v.History, raftrules.Name) {
		if raftrules.Verdict(e.Code) == raftrules.Skipped {
			n++
		}
	}
	if n == 0 {
		return ""
	}
	return describe.Plural(n, "rule") + " (ONLY=rules lists them)"
}

// describeNotAsked returns the sentences about what could not be asked, each with a space before it, or "".
func (all verdictList) describeNotAsked() (text string) {
	var skipped, partly []string
	for _, v := range all {
		switch {
		case v.result == grade.Skipped, v.needsPowerFailure:
			skipped = append(skipped, v.Name)
		case v.result == grade.Unchecked:
			skipped = append(skipped, v.Name+" (fsync was not checked)")
		case v.skippedRules() != "":
			skipped = append(skipped, v.skippedRules())
		case v.partsNotAsked() != nil:
			partly = append(partly, v.Name)
		}
	}
	if skipped != nil {
		text += " Not asked: " + strings.Join(skipped, ", ") + "."
	}
	if partly != nil {
		text += " Asked only in part: " + strings.Join(partly, ", ") + "."
	}
	return text
}

// summary is the last line of a run by stages in which no promise was broken.
func (j *judgeRun) summary(all verdictList) string {
	if j.anyRaft {
		return anyRaftSummary(all)
	}
	if j.challenge != "" {
		return j.challengeSummary(all) + all.describeNotAsked()
	}
	if j.part != "" {
		return j.partSummary(all) + all.describeNotAsked()
	}
	passed := fmt.Sprintf("stages 01 to %02d", j.step)
	if j.step == 1 {
		passed = "stage 01"
	}
	text := fmt.Sprintf("Your store keeps the promises of %s%s.", passed, all.caveat())
	if all.has(grade.Inconclusive) {
		text = fmt.Sprintf("No promise of %s was broken, but a question marked ? is still open.", passed)
	}
	text += all.describeNotAsked()
	if j.step < stages.Last {
		text += fmt.Sprintf(" Next: stage %02d.", j.step+1)
	}
	return text
}

// caveat returns the words that end a claim about promises, if not everything could be asked.
func (all verdictList) caveat() string {
	if all.describeNotAsked() == "" {
		return ""
	}
	return ", as far as they could be asked"
}

// remarks returns what a sheet must say about a green question, or "".
func (v verdict) remarks() string {
	var lines []string
	for _, why := range v.retryReasons {
		lines = append(lines, "It "+strings.TrimSuffix(why, ".")+".")
	}
	if rules := v.skippedRules(); rules != "" {
		lines = append(lines, "Not asked: "+rules+".")
	}
	return strings.Join(slices.Concat(lines, v.partsNotAsked()), " ")
}
