package matrix

import (
	"fmt"
	"slices"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

// Expect is the verdict that a cell ought to have.
type Expect string

// The verdicts that a cell can be expected to have.
const (
	Pass  Expect = "pass"  // the step must survive
	Safe  Expect = "safe"  // it may refuse, but never lie or lose
	Fails Expect = "fails" // the named checker must see the violation
	NA    Expect = "n/a"   // the question makes no sense for the step
)

// The two worlds.
const (
	Real = rig.Real
	Sim  = rig.Sim
)

// Cell is one scenario against one step, in one world.
type Cell struct {
	Column  string // "01", "02", … "07-election"
	World   string // Real or Sim
	Expect  Expect
	FixedBy string // if Fails: the step that turns the cell green
	Checker string // if Fails: the checker that must see it
	Why     string // if Fails: what the red cell means, in one sentence

	// Asks is what this cell asks. The two worlds may ask a scenario's question in different
	// ways. All sets it in every cell.
	Asks string

	Flags []string // extra flags for the step's program
	// Lazy keeps the nodes' default settings, under which they take no snapshot in a run this
	// short. Otherwise, from step 06 on, they take many.
	Lazy   bool
	Groups bool // there are two clusters, and each has some of the keys; nothing checks that they begin empty

	// Run makes the history. The store has been started and is empty. If the harness cannot
	// do its work, the verdict is inconclusive: see rig.Run.Must.
	Run func(*rig.Run)
	// Checkers judge the history.
	Checkers []check.Checker

	StartsNothing bool // Run starts the store's programs itself, so nothing checks that it begins empty
	Irreplaceable bool // make step-N runs it although the other world has a cheaper cell

	hasGoroutines bool // it is simulated, but Go schedules its goroutines
}

// Repeats reports whether the cell's seed repeats a run exactly.
func (c Cell) Repeats() bool {
	return c.World == Sim && feature.Journal.In(c.Column) && !c.hasGoroutines
}

// Scenario is a row of the matrix.
type Scenario struct {
	Name  string
	Asks  string // what it asks, in one sentence, unless a cell has its own question
	Cells []Cell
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

// Judge runs the cell's checkers on a history; see rig.Judge.
func (c Cell) Judge(h *history.History) []check.Finding { return rig.Judge(h, c.Checkers, c.Checker) }

// AsExpected reports whether the findings of a run are what the cell ought to show. A cell that
// must fail has to fail by its own checker alone: every other guarantee judged in the same run must
// hold.
func (c Cell) AsExpected(findings []check.Finding) bool {
	seen := false
	for _, f := range findings {
		want := check.Pass
		if c.Expect == Fails && f.Checker == c.Checker {
			want = check.Violation
			seen = true
		}
		if f.Verdict != want {
			return false
		}
	}
	return c.Expect == NA || seen || (c.Expect != Fails && len(findings) > 0)
}

// HasCheaper reports whether s asks the question of c in another world too, where it costs less. The
// baseline is always real: it shows for every step that the real program works.
func (s Scenario) HasCheaper(c Cell) bool {
	cheaper := Real
	if feature.Cluster.In(c.Column) && s.Name != "baseline" {
		cheaper = Sim
	}
	_, exists := s.Cell(c.Column, cheaper)
	return exists && c.World != cheaper
}

// Once returns the scenario with only the cheaper cell for each column.
func (s Scenario) Once() Scenario {
	s.Cells = slices.DeleteFunc(slices.Clone(s.Cells), s.HasCheaper)
	return s
}

// Planned explains why a cell is red as planned, and what turns it green: a later step, or, if the
// cell runs a deliberately weaker variant, another part of the same step.
func Planned(column, why, fixedBy string) string {
	if fixedBy == "" {
		return why + " No step fixes it."
	}
	if feature.Step(column) == fixedBy {
		return fmt.Sprintf("A deliberately weaker variant of step %s. %s Another part of the step fixes it.", fixedBy, why)
	}
	return fmt.Sprintf("%s Step %s fixes it.", why, fixedBy)
}

// StepName returns the name of a column's step, which is also the name of its directory.
func StepName(column string) string { return feature.Dir(feature.Step(column)) }

// Heading returns the heading of a column.
func Heading(column string) string {
	if column != feature.Step(column) {
		return column
	}
	return StepName(column)
}

// clustered are the columns whose step is a cluster of processes.
var clustered = feature.Cluster.Columns()
