package scenario

import (
	"slices"

	"zeyrho/harness/internal/judge/stages"
	"zeyrho/harness/internal/matrix"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/rig/feature"
)

// This file converts between this package's one kind of cell, and the matrix's cells and the judge's tests.

func fromMatrix(row matrix.Scenario) Scenario {
	s := Scenario{Name: row.Name, Question: row.Asks}
	if row.IsCase {
		tests := stages.All()
		s.Hints = tests[slices.IndexFunc(tests, func(t stages.Test) bool { return t.Name == row.Name })].Hints
	}
	for _, c := range row.Cells {
		s.Cells = append(s.Cells, Cell{
			Column: c.Column, World: c.World, Expect: c.Expect, FixedBy: c.FixedBy, Checker: c.Checker, Why: c.Why, Question: c.Asks,
			Flags: c.Flags, Syncs: c.Syncs, Lazy: c.Lazy, Patience: c.Patience, Groups: c.Groups, Bare: c.Bare, startsNothing: c.StartsNothing,
			Run: fromRig(c.Run), Checkers: c.Checkers,
		})
	}
	return s
}

func (c Cell) ofMatrix() matrix.Cell {
	return matrix.Cell{
		Column: c.Column, World: c.World, Expect: c.Expect, FixedBy: c.FixedBy, Checker: c.Checker, Why: c.Why, Asks: c.Question,
		Flags: c.Flags, Syncs: c.Syncs, Lazy: c.Lazy, Patience: c.Patience, Groups: c.Groups, Bare: c.Bare, StartsNothing: c.startsNothing,
		Run: c.runInRig, Checkers: c.Checkers,
	}
}

func fromTest(t stages.Test) Scenario {
	traits := traits{Traits: t.Traits, IsScript: t.Kind == stages.Script, ListsRules: t.Kind == stages.Rules}
	return Scenario{Name: t.Name, Question: t.Asks, Hints: t.Hints, Traits: traits, Cells: []Cell{{
		Column: t.Column(), World: Real, Expect: Pass, Question: t.Asks,
		Patience: t.Patience, Bare: t.Kind != stages.Story, Plain: t.Plain,
		Run: fromRig(t.Run), Checkers: t.AllCheckers(), origin: &t,
	}}}
}

func (c Cell) ofJudge(s Scenario) stages.Test {
	t := stages.Test{Ending: stages.NoEnding} // a caller's own cell has no draws and no ending
	if c.origin != nil {
		t = *c.origin
	}
	t.Name, t.Asks, t.Hints, t.Traits = s.Name, s.Question, s.Hints, s.Traits.Traits
	t.Patience, t.Plain, t.Run, t.Checkers = c.Patience, c.Plain, c.runInRig, c.Checkers
	switch {
	case c.startsNothing:
		t.Kind = stages.Standalone
	case c.Bare && t.Kind == stages.Story:
		t.Kind = stages.Protocol
	case !c.Bare && t.Kind == stages.Protocol:
		t.Kind = stages.Story
	}
	if feature.Cluster.In(c.Column) {
		return t.OnCluster()
	}
	t.Topology = nil
	return t
}

func fromLevel(l stages.Level) Level { return Level{l.Name, each(l.Tests, fromTest)} }

func fromRig(run func(*rig.Run)) func(*Run) {
	if run == nil {
		return nil
	}
	return func(r *Run) { run(r.run) }
}

func (c Cell) runInRig(r *rig.Run) { c.Run(&Run{r}) }

func each[From, To any](all []From, convert func(From) To) (converted []To) {
	for _, one := range all {
		converted = append(converted, convert(one))
	}
	return converted
}
