package judge

import (
	"fmt"
	"regexp"
	"strconv"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
)

// This file holds what is particular to a -scenario such as 07.2: the rules, up to that task of a stage's page.

// stageTask is a task of a stage's page. The zero value is none.
type stageTask struct{ stage, task int }

func (p stageTask) String() string { return fmt.Sprintf("%02d.%d", p.stage, p.task) }

var stageTaskSyntax = regexp.MustCompile(`^(\d{1,2})\.(\d{1,2})$`)

// checkStageTask takes a -scenario such as 07.2 for the test rules, up to that task.
func (t *options) checkStageTask() error {
	m := stageTaskSyntax.FindStringSubmatch(t.onlyScenario)
	if m == nil {
		return nil
	}
	var p stageTask
	p.stage, _ = strconv.Atoi(m[1]) // at most two digits
	p.task, _ = strconv.Atoi(m[2])
	first, last := raftrules.TasksOf(p.stage)
	switch {
	case last == 0:
		return fmt.Errorf("-scenario %s: only the tasks of stages 05 to 07 have rules. Name a test, or judge the whole stage", t.onlyScenario)
	case p.task < first || p.task > last:
		return fmt.Errorf("-scenario %s: choose a task from %v to %v", t.onlyScenario, stageTask{p.stage, first}, stageTask{p.stage, last})
	case t.step < p.stage:
		return fmt.Errorf("-scenario %s: that task belongs to stage %02d, so use judge-%[2]d or -stage %[2]d", t.onlyScenario, p.stage)
	}
	t.lastRules, t.onlyScenario = p, raftrules.Name
	return nil
}

// upToTask returns test, unless it is the test rules and the flags end that at a task.
func (t *options) upToTask(test stages.Test) stages.Test {
	if t.lastRules == (stageTask{}) {
		return test
	}
	return stages.RulesUpTo(t.lastRules.stage, t.lastRules.task)
}

// taskSummary returns the line that ends a green verdict on the rules up to a task, or "".
func (t *options) taskSummary(v verdict) string {
	if t.lastRules == (stageTask{}) || v.result != grade.Pass {
		return ""
	}
	return fmt.Sprintf("\nYour node follows the rules up to task %v%s.", t.lastRules, verdictList{v}.caveat())
}
