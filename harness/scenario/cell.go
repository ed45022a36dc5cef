package scenario

import (
	"slices"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/judge/stages"
	"zeyrho/harness/internal/rig"
)

// Cell is one scenario against one step, in one world. It may also be a test for a reader's store.
type Cell struct {
	Column  string // "01", "02", … "07-election"
	World   string // Real or Sim
	Expect  Expect
	FixedBy string // if Fails: the step that turns the cell green
	Checker string // if Fails: the checker that must see it
	Why     string // if Fails: what the red cell means, in one sentence

	Question string // what this cell asks; the two worlds may ask a scenario's question in different ways

	Flags    []string      // extra flags for the step's program
	Syncs    []string      // sync policies; each restart of step 04 takes the next
	Lazy     bool          // the nodes keep their default settings, and so take no snapshot in a run this short
	Patience time.Duration // the client programs' timeout per request; 0 means 2 s
	Groups   bool          // there are two clusters, and each has some of the keys
	Bare     bool          // skip the initial check that the store is empty
	Plain    bool          // clients of a reader's own store do not use its sessions

	Run      func(*Run)      // makes the history
	Checkers []check.Checker // judge the history

	origin        *stages.Test // the judge's test that it was made from, or nil
	startsNothing bool
}

// Run is one run of a cell. It can only be passed on to another cell's Run.
type Run struct{ run *rig.Run }

// Judge runs the cell's checkers on a history.
func (c Cell) Judge(h *history.History) []check.Finding { return c.ofMatrix().Judge(h) }

// AsExpected reports whether the findings of a run are what the cell ought to show.
func (c Cell) AsExpected(findings []check.Finding) bool { return c.ofMatrix().AsExpected(findings) }

// Scenario is a row of the matrix, or a test for a reader's store.
type Scenario struct {
	Name     string
	Question string // what it asks, in one sentence, unless a cell has its own question
	Cells    []Cell

	// Hints and Traits are for the judge.
	Hints  guide.Hints
	Traits traits
}

// traits are a test's own, and what its kind implies.
type traits struct {
	guide.Traits
	IsScript, ListsRules bool
}

// Cell returns the cell of a column and world.
func (s Scenario) Cell(column, world string) (Cell, bool) {
	for _, c := range s.Cells {
		if c.Column == column && c.World == world {
			return c, true
		}
	}
	return Cell{}, false
}

// Once returns the scenario with only the cheaper cell for each column.
func (s Scenario) Once() Scenario {
	hasCheaper := func(column string) bool {
		return slices.ContainsFunc(s.Cells, func(c Cell) bool { return c.Column == column && c.ofMatrix().IsCheaper(s.Name) })
	}
	s.Cells = slices.DeleteFunc(slices.Clone(s.Cells), func(c Cell) bool {
		return !c.ofMatrix().IsCheaper(s.Name) && hasCheaper(c.Column)
	})
	return s
}

// Level is a set of guarantees that somebody else's store may keep. Each of its scenarios has one cell.
type Level struct {
	Name      string
	Scenarios []Scenario
}
