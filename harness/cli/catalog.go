package cli

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/stages"
	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/util/slicesx"
)

// withJudgeTests adds the judge's tests to the scenarios, as cells that can be listed and judged but not run.
func withJudgeTests(all []matrix.Scenario) []matrix.Scenario {
	for _, t := range stages.All() {
		cell := matrix.Cell{Column: t.Column(), World: matrix.Real, Expect: matrix.Pass, Asks: t.Asks, Checkers: t.AllCheckers()}
		i := slices.IndexFunc(all, func(s matrix.Scenario) bool { return s.Name == t.Name })
		if i < 0 {
			all = append(all, matrix.Scenario{Name: t.Name, Asks: t.Asks, Cells: []matrix.Cell{cell}})
		} else if _, has := all[i].Cell(cell.Column, cell.World); !has {
			all[i].Cells = append(all[i].Cells, cell)
		}
	}
	return all
}

// findScenario returns the named scenario of the matrix or test of the judge.
func findScenario(name string) (matrix.Scenario, error) {
	all := withJudgeTests(matrix.All())
	names := slicesx.Map(all, func(s matrix.Scenario) string { return s.Name })
	if i := slices.Index(names, name); i >= 0 {
		return all[i], nil
	}
	if s := findRunnable(name); s.Cells != nil { // one outside the matrix
		return s, nil
	}
	return matrix.Scenario{}, fmt.Errorf("unknown scenario %q; choose from %s", name, strings.Join(names, ", "))
}

// findRunnable is like matrix.Find, but also finds the simulator's scenarios that are not part of the matrix.
func findRunnable(name string) matrix.Scenario {
	row := matrix.Find(name)
	if s, err := clustersim.Find(name); err == nil && row.Cells == nil {
		return matrix.Simulated(s.Summary())
	}
	return row
}
