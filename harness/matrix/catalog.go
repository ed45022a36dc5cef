package matrix

import (
	"cmp"
	"slices"
	"strings"

	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/slicesx"
)

// rowOf returns the row for a case that the judge runs too. A cell has the case's Run and Checkers, unless it
// has its own.
func rowOf(shared cases.Case, cells []Cell) Scenario {
	for i, c := range cells {
		if c.Run == nil {
			cells[i].Run = shared.Run
		}
		if c.Checkers == nil {
			cells[i].Checkers = shared.Checkers
		}
	}
	return Scenario{Name: shared.Name, Asks: shared.Asks, Cells: cells}
}

// forColumns returns a copy of cell for each column. From the step that fixes it on, the cell must pass.
func forColumns(columns []string, cell Cell) []Cell {
	return slicesx.Map(columns, func(column string) Cell {
		c := cell
		c.Column = column
		fixed := slices.Contains(feature.Since(c.FixedBy), column)
		mustServe := c.Expect == Safe && feature.Failover.In(column)
		if fixed || mustServe {
			c.Expect, c.FixedBy, c.Checker, c.Why = Pass, "", "", ""
		}
		return c
	})
}

// rowOrder lists the rows of the matrix, from top to bottom.
var rowOrder = strings.Fields(`baseline bad-input contention many-processes
	holder-killed client-paused slow-clients blind-retry lost-reply lost-reply-and-kill
	kill-restart power-loss disk-gone hasty-promotion wrong-promotion operator-promotes disk-errors bit-rot torn-log
	rolling-restart overload gray-node months-of-writes many-keys
	bad-network bad-gateway follower-reads late-joiner broken-transfer
	leader-dies leader-paused shared-messages split one-way-split bad-link clock-jumps clock-set-back membership-change operator-replaces operator-restores repair-after-restore young-cluster forced-by-mistake split-vote plain-raft figure-8 reigns short-reigns worst-moment everything
	any-successor fenced-leader plane-dies multi-key on-call write-skew list-append one-leader two-leaders two-banks coordinator-dies promise-and-kill gateway-lists gateway-bank mover-dies moving-keys moving-lists moving-bank operators-day odd-transactions blocking-commit long-reader`)

// All returns the scenarios of the matrix, in its order. Where a scenario has no cell for a column,
// it gets an NA cell.
func All() []Scenario {
	all := []Scenario{
		baseline(), badInput(), contention(), manyProcesses(), holderKilled(), clientPaused(), killRestart(), powerLoss(),
		monthsOfWrites(), manyKeys(), badNetwork(), followerReads(), longReader(), listAppend(), multiKey(),
		badGateway(), gatewayLists(), gatewayBank(),
	}
	all = withSimulated(append(all, httpScenarios()...))
	slices.SortStableFunc(all, func(a, b Scenario) int {
		return cmp.Compare(slices.Index(rowOrder, a.Name), slices.Index(rowOrder, b.Name))
	})
	return slicesx.Map(all, completed)
}

// Find returns the named scenario of the matrix. If there is none, the result has no cells.
func Find(name string) Scenario {
	for _, s := range All() {
		if s.Name == name {
			return s
		}
	}
	return Scenario{}
}

// completed adds the cells that do not apply, and sorts the cells by column. It gives the scenario's question to
// every cell that has none of its own.
func completed(s Scenario) Scenario {
	for _, col := range feature.Columns() {
		if !slices.ContainsFunc(s.Cells, func(c Cell) bool { return c.Column == col }) {
			s.Cells = append(s.Cells, Cell{Column: col, World: s.Cells[0].World, Expect: NA})
		}
	}
	for i, c := range s.Cells {
		s.Cells[i].Asks = cmp.Or(c.Asks, s.Asks)
	}
	slices.SortStableFunc(s.Cells, func(a, b Cell) int { return cmp.Compare(a.Column, b.Column) })
	return s
}
