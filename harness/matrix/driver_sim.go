package matrix

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// simulatedJSON has a line for each of package clustersim's scenarios that is part of the matrix. Importing that package
// instead would make the tester depend on every step, so that make step-1 compiled them all, and any edit rebuilt it.
//
//go:generate go test -run SimulatedJSON -rewrite
//go:embed simulated.jsonl
var simulatedJSON string

// withSimulated adds the simulated cluster cells to the scenarios in all. It also adds the
// scenarios that have no other cells.
func withSimulated(all []Scenario) []Scenario {
	for line := range strings.Lines(simulatedJSON) {
		var s driverout.Scenario
		if err := json.Unmarshal([]byte(line), &s); err != nil {
			panic(fmt.Sprintf("simulated.jsonl is damaged (%v): run go generate ./harness/matrix", err))
		}
		if i := slices.IndexFunc(all, func(o Scenario) bool { return o.Name == s.Name }); i >= 0 {
			all[i].Cells = append(all[i].Cells, simulatedCells(s)...)
		} else {
			all = append(all, Scenario{Name: s.Name, Asks: s.Asks, Cells: simulatedCells(s)})
		}
	}
	return all
}

// Simulated returns a scenario of package clustersim that is not part of the matrix.
func Simulated(s driverout.Scenario) Scenario {
	return completed(Scenario{Name: s.Name, Asks: s.Asks, Cells: simulatedCells(s)})
}

// simulatedCells returns a scenario's cells that run a cluster in a simulated world. Package clustersim
// provides that world and says what the result must be. The driver runs these cells, because it is
// rebuilt with every planted bug.
func simulatedCells(s driverout.Scenario) []Cell {
	return slicesx.Map(s.Cells, func(sim driverout.Cell) Cell {
		c := Cell{
			Column: sim.Column, World: Sim, Asks: s.Asks, Expect: Pass,
			Checkers: simcheck.Recorded(sim.Checkers), Run: func(r *rig.Run) { simulate(r, s.Name) },
		}
		if s.Refuses && !feature.Failover.In(sim.Column) {
			c.Expect = Safe
		}
		if sim.Broken != "" {
			c.Expect, c.Checker, c.FixedBy, c.Why = Fails, sim.Broken, sim.FixedBy, s.Why
		}
		return c
	})
}

// seeds returns the maximum number of runs in a cell. The quick size stops as soon as it has seen
// enough. There are at least two, because a single seed need not meet the scenario's Needs.
func seeds(r *rig.Run, scenario string) int {
	n := cmp.Or(map[string]int{"months-of-writes": 2, "late-joiner": 3, "overload": 2, "operator-promotes": 12, "short-reigns": 16, "worst-moment": 40}[scenario], 8)
	if r.Size == rig.Full {
		return min(mostSeeds/8*n, mostSeeds)
	}
	return n
}

// simulate runs a scenario with one seed after another. It keeps the history of the most telling
// run.
func simulate(r *rig.Run, name string) {
	a, n := adapterOf(r), seeds(r, name)
	r.Must(os.MkdirAll(r.Dir, 0o755))
	got, h, err := a.runSim(r.Ctx, r.Dir, "-column", column(r), "-scenario", name,
		"-seeds", fmt.Sprint(n), "-seed", fmt.Sprint(1+(r.Seed-1)*mostSeeds), fmt.Sprintf("-quick=%v", r.Size == rig.Quick),
		fmt.Sprintf("-cited=%v", a.brief), fmt.Sprintf("-keep-going=%v", a.keepGoing))
	r.Must(err)
	if a.brief && got.Verdict != check.Inconclusive && a.cell.AsExpected(got.Findings) {
		a.driverFindings = got.Findings
		a.driverOps = h.Ops
		return
	}
	if got.Verdict != check.Pass { // after a pass, the seed is merely the last of many
		text := fmt.Sprintf("this test runs several simulated seeds, and this is seed %d. To shrink it: go run ./harness shrink -scenario %s -steps %s -seed %[1]d",
			got.Seed, got.Scenario, strings.TrimLeft(got.Column, "0"))
		note := history.Event{Kind: history.Note, Text: text}
		for _, e := range h.Events {
			note.At = max(note.At, e.At)
		}
		h.Events = append(h.Events, note)
	}
	r.Rec.Take(h)
	if got.Verdict == check.Inconclusive {
		r.Must(fmt.Errorf("seed %d: %s: %s", got.Seed, got.Checker, got.Reason))
	}
}

// runSim runs the driver's verb sim, and returns its report and the history that it has written into dir.
func (rn *Runner) runSim(ctx context.Context, dir string, args ...string) (got driverout.Simulation, h history.History, err error) {
	file := filepath.Join(dir, "simulated.jsonl")
	if got, err = DriverReport[driverout.Simulation](ctx, rn, append([]string{"sim", "-out", file}, args...)...); err != nil {
		return got, h, err
	}
	h, err = cmdline.ReadHistory(file)
	return got, h, err
}

// ShrinkCluster tries seeds of a simulated cluster until one breaks a guarantee, then cuts its plan
// down to the essentials. If none does, it returns the last run.
func (rn *Runner) ShrinkCluster(ctx context.Context, scenario, column string, seed uint64, seeds int) (driverout.Simulation, error) {
	return DriverReport[driverout.Simulation](ctx, rn, "sim", "-column", column, "-scenario", scenario, "-seed", fmt.Sprint(seed), "-seeds", fmt.Sprint(seeds), "-shrink")
}

// SimulatePlan carries out the plan in file to the letter. It returns a history of everything that
// happened.
func (rn *Runner) SimulatePlan(ctx context.Context, file string) (driverout.Simulation, history.History, error) {
	return rn.runSim(ctx, rn.dir, "-plan", file, "-events")
}

// SimulateSeed is like SimulatePlan, for the plan that a seed draws.
func (rn *Runner) SimulateSeed(ctx context.Context, scenario, column string, seed uint64) (history.History, error) {
	_, h, err := rn.runSim(ctx, rn.dir, "-column", column, "-scenario", scenario, "-seed", fmt.Sprint(seed), "-events")
	return h, err
}
