package scenario

import (
	"os"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/yours/cause"
	"zeyrho/harness/internal/yours/guide"
	"zeyrho/harness/internal/yours/membership"
	"zeyrho/harness/internal/yours/part"
	"zeyrho/harness/internal/yours/script"
	"zeyrho/harness/internal/yours/sharding"
	"zeyrho/harness/internal/yours/sight"
)

// Parts returns what a store is asked in the parts that follow the last chapter. A level's name is the part's.
func Parts() []Level {
	return []Level{{part.Members, scripted(membership.Questions())}, {part.Shards, scripted(sharding.Questions())}}
}

// scripted turns scripts into scenarios.
func scripted(questions []script.Question) (all []Scenario) {
	for _, q := range questions {
		all = append(all, inColumn(YourNodes, Scenario{
			Name: q.Name, Question: q.Asks,
			Cells: []Cell{{
				Bare: true, startsNothing: true, power: q.PowerFails,
				Run:      func(r *Run) { r.runScript(q) },
				Checkers: []check.Checker{check.Witness(guide.ScriptChecker)},
			}},
			Traits: guide.Traits{IsScript: true, Piece: q.Piece, RunsAlone: q.RunsAlone},
		})...)
	}
	return all
}

// runScript runs a script, and records its story and its end.
func (r *Run) runScript(q script.Question) {
	r.must(os.MkdirAll(r.dir, 0o755))
	lab := &scriptLab{r: r}
	if q.PowerFails {
		best, _ := r.syncVisibility()
		lab.cutsPower = best == sight.Power
	}

	s := script.New(r.ctx, lab, r.seed)
	defer s.Close()
	defer func() { r.recordStory(s.Story()) }() // a node that does not start ends this goroutine
	q.Run(s)

	switch f := s.Failure(); {
	case f == nil && !s.Over():
		r.expect(guide.ScriptChecker, true, "every answer was right")
	case f == nil: // the run was ended, and says why
	case f.Unstaged:
		r.rec.Event(history.Event{Kind: history.Trouble, Text: "this question needs a situation that never arose: " + f.Saw})
	default:
		r.sleep(exitDelay)
		r.recordObservation(history.Event{Node: guide.ScriptChecker, Late: f.Waited > 0, Value: f.Waited.Seconds()}, false, "%s", f.Saw)
		if f.Hint != "" {
			r.rec.Event(history.Event{Kind: cause.Hint, Text: f.Hint})
		}
	}
}

// exitDelay is how long a node that has just broken a connection gets to be seen dead. Its crash says more.
const exitDelay = 100 * time.Millisecond

func (r *Run) recordStory(lines []script.Line) {
	const most = 200
	var events []history.Event
	for _, l := range lines[max(0, len(lines)-most):] {
		e := history.Event{Kind: history.Message, Node: l.From, To: l.To, Text: l.Text, At: l.At, Until: l.Until, Code: cause.Story}
		if l.From == "" {
			e.Kind, e.Node, e.To = history.Note, l.To, ""
		}
		events = append(events, e)
	}
	r.rec.Take(history.History{Events: events})
}
