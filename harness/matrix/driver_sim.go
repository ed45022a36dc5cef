//go:build !early

package matrix

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/matrix/engines/search"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

// withSimulated adds the simulated cluster cells to the scenarios in all. It also adds the
// scenarios that have no other cells.
func withSimulated(all []Scenario) []Scenario {
	for _, s := range clustersim.Scenarios() {
		if i := slices.IndexFunc(all, func(o Scenario) bool { return o.Name == s.Name }); i >= 0 {
			all[i].Cells = append(all[i].Cells, simulated(s)...)
		} else if !s.Stress {
			all = append(all, Scenario{Name: s.Name, Asks: s.Question, Cells: simulated(s)})
		}
	}
	return all
}

// FindOutsideMatrix returns a stress scenario: it is not part of the matrix, but is there for whoever has
// time.
func FindOutsideMatrix(name string) (Scenario, bool) {
	s, err := clustersim.Find(name)
	if err != nil || !s.Stress {
		return Scenario{}, false
	}
	one := Scenario{Name: name, Asks: s.Question, Cells: simulated(s)}
	fill(&one)
	return one, true
}

// simulated returns a scenario's cells that run a cluster in a simulated world. Package clustersim
// provides that world and says what the result must be. The driver runs these cells, because it is
// rebuilt with every planted bug.
func simulated(s clustersim.Scenario) []Cell {
	var cells []Cell
	for _, column := range s.Columns() {
		c := Cell{
			Column: column, World: Sim, Asks: s.Question, Expect: Pass,
			Checkers: s.Checkers(column), Run: func(r *rig.Run) { simulate(r, s.Name) },
		}
		if s.Refuses && !feature.Failover.In(column) {
			c.Expect = Safe
		}
		if broken := s.Broken[column]; broken != "" {
			c.Expect, c.Checker, c.FixedBy, c.Why = Fails, broken, s.Fixed[column], s.Why
		}
		cells = append(cells, c)
	}
	return cells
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
	n := seeds(r, name)
	r.Must(os.MkdirAll(r.Dir, 0o755))
	file := filepath.Join(r.Dir, "simulated.jsonl")
	got, err := adapterOf(r).runSim(r.Ctx, "-column", column(r), "-scenario", name, "-out", file,
		"-seeds", fmt.Sprint(n), "-seed", fmt.Sprint(1+(r.Seed-1)*mostSeeds), fmt.Sprintf("-quick=%v", r.Size == rig.Quick),
		fmt.Sprintf("-cited=%v", adapterOf(r).brief), fmt.Sprintf("-keep-going=%v", adapterOf(r).keepGoing))
	r.Must(err)
	h, err := cmdline.ReadHistory(file)
	r.Must(err)
	if adapterOf(r).brief && got.Verdict != check.Inconclusive && adapterOf(r).cell.AsExpected(got.Findings) {
		adapterOf(r).driverFindings = got.Findings
		adapterOf(r).driverOps = h.Ops
		return
	}
	if got.Verdict != check.Pass { // after a pass, the seed is merely the last of many
		text := fmt.Sprintf("this cell tries several simulated seeds, and this is number %d. To cut it down: go run ./harness shrink -scenario %s -steps %s -seed %[1]d",
			got.Seed, got.Scenario, strings.TrimLeft(got.Column, "0"))
		h.Events = append(h.Events, history.Event{At: lastEventAt(h), Kind: history.Note, Text: text})
	}
	r.Rec.Take(h)
	if got.Verdict == check.Inconclusive {
		r.Must(fmt.Errorf("seed %d: %s: %s", got.Seed, got.Checker, got.Reason))
	}
}

// lastEventAt returns the time of the latest event.
func lastEventAt(h history.History) (at int64) {
	for _, e := range h.Events {
		at = max(at, e.At)
	}
	return at
}

// runSim runs the driver's verb sim.
func (rn *Runner) runSim(ctx context.Context, args ...string) (got clustersim.Report, err error) {
	_, err = rn.askDriver(ctx, &got, append([]string{"sim"}, args...)...)
	return got, err
}

// Search has the driver search a world; see package search. The driver does it because it is
// rebuilt with every planted bug.
func (rn *Runner) Search(ctx context.Context, world string) (got search.Report, err error) {
	_, err = rn.askDriver(ctx, &got, "search", "-what", world)
	return got, err
}

// ShrinkCluster tries seeds of a simulated cluster until one breaks a guarantee, then cuts its plan
// down to the essentials. If none does, it returns the last run.
func (rn *Runner) ShrinkCluster(ctx context.Context, scenario, column string, seed uint64, seeds int) (clustersim.Report, error) {
	return rn.runSim(ctx, "-column", column, "-scenario", scenario, "-seed", fmt.Sprint(seed), "-seeds", fmt.Sprint(seeds), "-shrink")
}

// SimulatePlan carries out the plan in file to the letter. It returns a history of everything that
// happened.
func (rn *Runner) SimulatePlan(ctx context.Context, file string) (got clustersim.Report, h history.History, err error) {
	out := filepath.Join(rn.dir, "cluster.jsonl")
	if got, err = rn.runSim(ctx, "-plan", file, "-events", "-out", out); err != nil {
		return got, h, err
	}
	h, err = cmdline.ReadHistory(out)
	return got, h, err
}

// SimulateSeed is like SimulatePlan, for the plan that a seed draws.
func (rn *Runner) SimulateSeed(ctx context.Context, scenario, column string, seed uint64) (history.History, error) {
	out := filepath.Join(rn.dir, "cluster.jsonl")
	if _, err := rn.runSim(ctx, "-column", column, "-scenario", scenario, "-seed", fmt.Sprint(seed), "-events", "-out", out); err != nil {
		return history.History{}, err
	}
	return cmdline.ReadHistory(out)
}
