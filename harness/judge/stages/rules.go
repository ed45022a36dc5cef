package stages

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// RulesUpTo returns the test rules for a store that has come as far as a task of a stage's page. 0 means the whole stage.
// While the rules are new to the reader, it is the test that is most often red, and it has the machine to itself.
func RulesUpTo(stage, task int) Test {
	return Test{
		Name:     raftrules.Name,
		Asks:     "The judge plays the other nodes and sends messages to yours: does it follow each rule?",
		Kind:     Rules,
		Run:      func(r *rig.Run) { runConversations(r, stage, task) },
		Checkers: []check.Checker{check.Witness(raftrules.Name)},
		Traits:   guide.Traits{RunsAlone: stage < Last, StartsMany: true},
	}
}

func runConversations(r *rig.Run, stage, task int) {
	judge := newRulesJudge(r, stage)
	judge.Task = task
	results, err := judge.Ask(r.Ctx)
	if hasHung(r) {
		return
	}
	if foreign, ok := errors.AsType[raftrules.ForeignProtocolError](err); ok {
		r.Rec.Event(history.Event{Kind: Absent, Text: foreign.Lacks})
		r.Expect(raftrules.Name, true, "no rule applies")
		return
	}

	red := slices.IndexFunc(results, func(one raftrules.Result) bool { return one.Verdict == raftrules.Broken })
	var causes []raftrules.Cause
	if judge.AnyRaft && red >= 0 { // along the pages, most red lines are tasks that are yet to be built
		causes = raftrules.Causes(results)
		red = causes[0].Shown
	}
	if red >= 0 {
		shown := results[red].Node.(*loneNode)
		shown.showAs(raftrules.Name, results[red].Events)
		code := shown.failure
		if results[red].RestsOnClock {
			code = cause.RuleOverdue
		}
		r.RecordObservation(history.Event{Node: raftrules.Name, Code: code}, false, "%s", describeBrokenRule(results[red], shown))
	}
	open := false
	for i, one := range results {
		line := fmt.Sprintf("%s %s %s", one.Verdict, one.Task, one.Name)
		if one.Verdict == raftrules.Skipped || one.Verdict == raftrules.Unknown {
			line += " (" + one.Observed + ")"
		}
		if bug := slices.IndexFunc(causes, func(c raftrules.Cause) bool { return slices.Contains(c.Lines, i) }); bug >= 0 {
			line += fmt.Sprintf(" [bug %d]", bug+1)
		}
		if one.Brief != "" && (i != red || causes != nil) {
			line += ": " + one.Brief
		}
		r.Rec.Event(history.Event{Kind: raftrules.Name, Text: line, Code: string(one.Verdict)})
		if one.IsExcused() {
			r.Rec.Event(history.Event{Kind: cause.Excused, Text: one.Name})
		}
		if n, started := one.Node.(*loneNode); started && red < 0 {
			n.addToRun()
		}
		open = open || one.BlocksGreenVerdict()
	}
	for _, c := range causes {
		r.Rec.Event(history.Event{Kind: cause.BugSummary, Text: c.Summary()})
		r.Rec.Event(history.Event{Kind: cause.BugNarrative, Text: c.Narrative()})
	}
	if red < 0 && !open {
		r.Expect(raftrules.Name, true, "no rule was broken")
	}
}

// describeBrokenRule returns a line for what the node did, one for the rule, and its last words if it has ended.
func describeBrokenRule(result raftrules.Result, node *loneNode) string {
	lines := []string{"Your node " + result.Observed + ".", result.Rule}
	if node.hasExited { // then even an error that the judge has provoked matters
		_, lastWords := node.LastWords()
		lines = append(lines, lastWords...)
	}
	return strings.Join(lines, "\n")
}
