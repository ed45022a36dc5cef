package judge

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// blankSheet returns the tests that earn points, with none of them run.
func (t *options) blankSheet() (blank []grade.Test) {
	for _, test := range t.tests() {
		if !test.failsByDesign {
			blank = append(blank, grade.Test{Name: test.Name, Level: test.level, Asks: test.Asks, Result: grade.NotAsked})
		}
	}
	return blank
}

// levelName is the grade.Scale of the tests that the flags select.
func (t *options) levelName(level int) string {
	switch {
	case t.step == 0:
		return fmt.Sprint("level ", level)
	case level == stages.Last+1 && t.part != "":
		return t.part
	case level > stages.Last:
		return "challenge met"
	}
	return fmt.Sprint("stage ", level)
}

// printSheet runs the tests and prints the store's sheet. If ctx ends first, the sheet has the
// verdicts that were in by then. It returns the exit status for the worst of them.
func (j *judgeRun) printSheet(ctx context.Context, tests []placedTest) (status int, err error) {
	all := j.collectVerdicts(ctx, tests)
	j.progressBar.Clear()
	return all.status(), json.NewEncoder(j.out).Encode(j.scoreSheet(all))
}

// collectVerdicts returns the verdicts on those tests that were run to their end, in order.
func (j *judgeRun) collectVerdicts(ctx context.Context, tests []placedTest) (all verdictList) {
	var running sync.WaitGroup
	pending := j.startTests(ctx, &running, tests)
	for i, test := range tests {
		j.showNext(i, test.Name)
		if v, ok := awaitVerdict(ctx, pending[i]); ok {
			all = append(all, v)
		}
		if ctx.Err() != nil || j.endsRun(all[i]) {
			break
		}
	}
	running.Wait()
	for i := range pending {
		if len(pending[i]) > 0 { // it has overtaken one that was cut short
			all = append(all, <-pending[i])
		}
	}
	return all
}

// scoreSheet turns the verdicts into a sheet.
func (j *judgeRun) scoreSheet(all verdictList) grade.Sheet {
	folder, lines := cmp.Or(j.workDir, "."), j.blankSheet()
	for _, v := range all {
		i := slices.IndexFunc(lines, func(line grade.Test) bool { return line.Name == v.Name })
		j.fillSheetLine(&lines[i], v)
		if i == 0 && v.storeUnreachable() {
			return grade.Unjudged(folder, lines, lines[0].Why, lines[0].Again)
		}
	}
	sheet := j.scoreLines(folder, lines)
	if j.onlyScenario != "" { // one test says nothing about a level
		sheet.Verdict, sheet.Why = string(lines[0].Result), lines[0].Why
	}
	return sheet
}

// scoreLines is grade.Score. Its reasons also say what a ✓ leaves open.
func (t *options) scoreLines(folder string, lines []grade.Test) grade.Sheet {
	sheet := grade.Score(folder, lines, t.levelName)
	for _, test := range lines {
		if test.Result == grade.Pass && test.Why != "" {
			sheet.Why = strings.TrimSpace(fmt.Sprintf("%s\n✓ %s: %s", sheet.Why, test.Name, test.Why))
		}
	}
	return sheet
}

// storeUnreachable reports whether a run ended before anybody had talked to the store.
func (v verdict) storeUnreachable() bool {
	return v.failedToStart() && len(v.History.Ops) == 0 || v.Traits.Prerequisite && v.result == grade.Inconclusive
}

// fillSheetLine enters a verdict in its line of the sheet.
func (j *judgeRun) fillSheetLine(line *grade.Test, v verdict) {
	line.Result, line.Figures = v.result, textsOf(v.History, stages.Figure)
	switch v.result {
	case grade.Pass:
		line.Why = v.remarks()
	case grade.Skipped:
		line.Why = "Skipped, because the store has no " + v.skipReason + "."
	case grade.Unchecked:
		line.Why = "Not checked, because this machine cannot see a sync: " + v.skipReason + "."
		if v.needsPowerFailure {
			line.Why = "Not checked, because power failures cannot be simulated here: " + v.skipReason + "."
		}
	case grade.Fail, grade.Inconclusive:
		line.Why, line.Again = j.describeFailure(v), j.commandFor(v.Name)
	}
}

// describeFailure says what went wrong in a run. The messages that led to it are left to the line that repeats it.
func (j *judgeRun) describeFailure(v verdict) string {
	if v.finding.Checker != raftrules.Name {
		return strings.Join(slices.Concat(j.describeViolation(v.placedTest, v.finding, v.Outcome)...), "\n")
	}
	notKept := slicesx.Filter(eventsOf(v.History, raftrules.Name), func(e history.Event) bool { return raftrules.Verdict(e.Code) != raftrules.Kept })
	lines := slicesx.Map(notKept, textOf)
	if v.result != grade.Fail { // those lines say why
		return strings.Join(lines, "\n")
	}
	saw, _, _ := strings.Cut(v.finding.Reason, "\n")
	return strings.Join(append(lines, wrap(saw)...), "\n")
}
