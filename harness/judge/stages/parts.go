package stages

import (
	"time"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/parts/membership"
	"zeyrho/harness/judge/parts/sharding"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// Parts returns what a store is asked in the parts that follow the last stage. A level's name is the part's.
func Parts() []Level {
	return []Level{
		{course.Members, withTxns(scripted(membership.Tests()))},
		{course.Shards, sharded(scripted(sharding.Tests()))},
	}
}

// sharded returns tests, whose keys are spread over several groups.
func sharded(tests []Test) []Test {
	for i, t := range tests {
		tests[i].sharded = true
		tests[i].BeginsEmpty = true // these plots draw through their model
		tests[i].versionsMayRepeat = 0 < t.Traits.Task && t.Traits.Task < sharding.CounterTask
	}
	return tests
}

// scripted turns scripts into tests.
func scripted(scripts []testbed.Test) (all []Test) {
	for _, q := range scripts {
		all = append(all, Test{
			Name: q.Name, Asks: q.Asks,
			Run:      func(r *rig.Run) { runScript(r, q) },
			Checkers: []check.Checker{check.Witness(guide.ScriptChecker)},
			Traits:   guide.Traits{Task: q.Task, TakesLong: q.TakesLong, Enumerates: q.Enumerates},
			Kind:     Script, Power: q.PowerFails,
		})
	}
	return onCluster(all...)
}

// runScript runs a script, and records its narrative and its end.
func runScript(r *rig.Run, q testbed.Test) {
	lab := &scriptLab{r: r}

	s := testbed.New(r.Ctx, lab, r.Seed)
	defer s.Close()
	defer func() { recordNarrative(r, s.Narrative()) }() // a node that does not start ends this goroutine
	a := adapterOf(r)
	endIfFailed := func() {
		if a.fixture.Failed() {
			s.Close()
		}
	}
	a.runInFixture(testbed.Store{Script: s}, endIfFailed, func(prepare func()) bool {
		s.BeforePlot(prepare)
		q.Run(s)
		return !s.Over()
	})

	switch f := s.Failure(); {
	case f == nil && !s.Over():
		r.Expect(guide.ScriptChecker, true, "every answer was right")
	case f == nil: // the run was ended, and says why
	case f.Unstaged:
		r.Rec.Event(history.Event{Kind: history.Trouble, Text: "this test needs a situation that never arose: " + f.Saw})
	default:
		r.Sleep(exitDelay)
		r.RecordObservation(history.Event{Node: guide.ScriptChecker, Late: f.Waited > 0, Value: f.Waited.Seconds(), Ago: time.Since(f.At).Seconds()}, false, "%s", f.Saw)
		if f.Hint != "" {
			r.Rec.Event(history.Event{Kind: cause.Hint, Text: f.Hint})
		}
	}
}

// exitDelay is how long a node that has just broken a connection gets to be seen dead. Its crash says more.
const exitDelay = 100 * time.Millisecond

func recordNarrative(r *rig.Run, lines []testbed.Line) {
	const most = 200
	var events []history.Event
	for i, l := range lines {
		switch {
		case l.Failed:
			events = append(events, history.Event{Kind: cause.FailedLine, At: l.At, Text: l.Text})
		case l.Related:
			events = append(events, history.Event{Kind: cause.RelatedLine, At: l.At, Text: l.Text})
		case i < len(lines)-most:
			continue
		}
		e := history.Event{Kind: history.Message, Node: l.From, To: l.To, Text: l.Text, At: l.At, Until: l.Until, Code: cause.Narrative}
		if l.From == "" {
			e.Kind, e.Node, e.To = history.Note, l.To, ""
		}
		if l.Lost {
			e.Until = 0
		}
		events = append(events, e)
	}
	r.Rec.Take(history.History{Events: events})
}
