package scenario

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/search"
	"zeyrho/harness/sim"
)

// withSimulated adds the simulated cells of clusters to scenarios, and scenarios
// that have only such cells.
func withSimulated(all []Scenario) []Scenario {
	for i := range all {
		all[i].Cells = append(all[i].Cells, simulated(all[i].Name)...)
	}
	for _, s := range sim.Scenarios() {
		if !s.Stress && !slices.ContainsFunc(all, func(o Scenario) bool { return o.Name == s.Name }) {
			all = append(all, Scenario{Name: s.Name, Question: s.Question, Cells: simulated(s.Name)})
		}
	}
	return all
}

// beside returns a scenario that is not part of the matrix, but for whoever has
// time.
func beside(name string) (Scenario, bool) {
	s, err := sim.Find(name)
	if err != nil || !s.Stress {
		return Scenario{}, false
	}
	one := Scenario{Name: name, Question: s.Question, Cells: simulated(name)}
	one.fill()
	return one, true
}

// simulated returns the cells of a scenario in which the nodes of a cluster run
// in a simulated world: see package sim, which also says what must come out. The
// driver carries it out, for it is built anew with every bug that is planted.
func simulated(name string) []Cell {
	s, err := sim.Find(name)
	if err != nil {
		return nil
	}
	var cells []Cell
	for _, column := range s.Columns() {
		c := Cell{Column: column, World: Sim, Expect: Pass, Checkers: s.Checkers(column), Run: func(r *Run) { r.simulate(name) }}
		if s.Refuses && column < "07" {
			c.Expect = Safe
		}
		if broken := s.Broken[column]; broken != "" {
			c.Expect, c.Checker, c.FixedBy, c.Why = Fails, broken, s.Fixed[column], s.Why
		}
		cells = append(cells, c)
	}
	return cells
}

// seeds is how many runs a cell consists of, at the most: the quick size ends as soon
// as it has seen enough.
func (r *Run) seeds(scenario string) int {
	n := cmp.Or(map[string]int{"months-of-writes": 1, "late-joiner": 3, "overload": 2}[scenario], 8)
	if r.lab.size == Full {
		return mostSeeds / 8 * n
	}
	return n
}

// mostSeeds is how many simulated runs a seed of the harness stands for. A larger size
// begins with the runs of a smaller one, so that whatever that has seen is seen again.
const mostSeeds = 800

// simulate carries a scenario out, with one seed after another. The history is
// that of the run which shows what there is to be seen.
func (r *Run) simulate(name string) {
	n := r.seeds(name)
	r.must(os.MkdirAll(r.dir, 0o755))
	file := filepath.Join(r.dir, "simulated.jsonl")
	got, err := r.lab.simulate(r.ctx, "-column", r.cell.Column, "-scenario", name, "-out", file,
		"-seeds", fmt.Sprint(n), "-seed", fmt.Sprint(1+(r.seed-1)*mostSeeds), fmt.Sprintf("-quick=%v", r.lab.size == Quick))
	r.must(err)
	if r.lab.brief && got.Verdict != check.Inconclusive && r.cell.AsExpected(got.Findings) {
		r.judged = got.Findings
		return
	}
	h, err := recorded(file)
	r.must(err)
	r.rec.Take(h)
	if got.Verdict != check.Pass { // else it is the last of many
		r.note("", "this is seed %d; cut down: go run ./harness shrink -scenario %s -steps %s -seed %d",
			got.Seed, got.Scenario, strings.TrimLeft(got.Column, "0"), got.Seed)
	}
	if got.Verdict == check.Inconclusive {
		r.must(fmt.Errorf("seed %d: %s: %s", got.Seed, got.Checker, got.Reason))
	}
}

// simulate runs the driver's verb sim.
func (l *Lab) simulate(ctx context.Context, args ...string) (got sim.Report, err error) {
	_, err = l.ask(ctx, &got, append([]string{"sim", "-json"}, args...)...)
	return got, err
}

// Search lets the driver search a world: see package search. The driver does it,
// because it is built anew with every bug that is planted.
func (l *Lab) Search(ctx context.Context, world string) (got search.Report, err error) {
	_, err = l.ask(ctx, &got, "search", "-what", world)
	return got, err
}

// ShrinkCluster tries seeds of a simulated cluster until one breaks a promise, and
// cuts its plan down to what is needed. If none does, it returns the last run.
func (l *Lab) ShrinkCluster(ctx context.Context, scenario, column string, seed uint64, seeds int) (sim.Report, error) {
	return l.simulate(ctx, "-column", column, "-scenario", scenario, "-seed", fmt.Sprint(seed), "-seeds", fmt.Sprint(seeds), "-shrink")
}

// SimulatePlan carries out the plan in a file, to the letter, and returns all that
// happened.
func (l *Lab) SimulatePlan(ctx context.Context, file string) (got sim.Report, h history.History, err error) {
	out := filepath.Join(l.dir, "cluster.jsonl")
	if got, err = l.simulate(ctx, "-plan", file, "-events", "-out", out); err != nil {
		return got, h, err
	}
	h, err = recorded(out)
	return got, h, err
}
