package cli

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/feature"
	"zeyrho/steps/support/saved"
)

// selection is what the flags of matrix and run have in common: which cells,
// with which seeds.
type selection struct {
	batch.Flags
	steps    string
	scenario string
	world    string
	size     rig.Size
	json     string
	keep     string
	again    string // suffix that a replay adds to a history's name, so that none is overwritten
	bug      string // the bug to plant, in run and replay
	yours    bool   // if set, include the cells for a reader's own store, which only try can run

	keepGoing bool // see matrix.Runner.KeepGoing
}

// registerCells adds the flags that select cells.
func (s *selection) registerCells(fs *flag.FlagSet) {
	fs.StringVar(&s.steps, "steps", "", "these steps only, such as 2, 1-3, 1,3 or 7-election (default all)")
	fs.StringVar(&s.scenario, "scenario", "", "this scenario only (see list)")
	fs.StringVar(&s.world, "world", "", "only tests on real processes (real) or in the simulator (sim)")
}

// register adds all flags.
func (s *selection) register(fs *flag.FlagSet) {
	s.registerCells(fs)
	s.Register(fs)
	fs.StringVar(&s.json, "json", "", "write the results as JSON to this `file` (- for standard output)")
	fs.StringVar(&s.keep, "keep", "", "keep every history in this `directory`; otherwise run and replay keep theirs in .build/runs, and matrix keeps only those of unexpected results")
}

// nothing returns the error for flags that select no cell that asks anything. If they name a scenario, it lists its cells.
func (s *selection) nothing() error {
	var cells []string
	for _, one := range matrix.All() {
		for _, c := range one.Cells {
			if one.Name == s.scenario && applies(c) {
				cells = append(cells, fmt.Sprintf("%s (%s)", c.Column, c.World))
			}
		}
	}
	if cells == nil {
		return errors.New("no test matches these flags; go run ./harness list shows all tests")
	}
	return fmt.Errorf("scenario %s has no test for that step or world; it runs on %s", s.scenario, strings.Join(cells, ", "))
}

// chosen returns the scenarios that the flags select, with the cells that they
// select, in the order of the matrix.
func (s *selection) chosen() ([]matrix.Scenario, error) {
	columns, err := s.columns()
	if err != nil {
		return nil, err
	}
	if s.world != "" && s.world != matrix.Real && s.world != matrix.Sim {
		return nil, fmt.Errorf("-world %q: must be real or sim", s.world)
	}
	all := matrix.All()
	if s.yours && s.steps == "" {
		all, columns = withJudgeTests(all), append(columns, feature.YourServer, feature.YourNodes)
	}
	if s.scenario != "" {
		one, err := findScenario(s.scenario)
		if err != nil {
			return nil, err
		}
		all = []matrix.Scenario{one}
	}
	asked := false
	for i, sc := range all {
		if s.size == rig.Quick && !s.Full && s.world == "" {
			sc = sc.Once()
		}
		all[i].Cells = slices.DeleteFunc(slices.Clone(sc.Cells), func(c matrix.Cell) bool {
			return !slices.Contains(columns, c.Column) || (s.world != "" && c.World != s.world)
		})
		asked = asked || slices.ContainsFunc(all[i].Cells, applies)
	}
	if !asked {
		return nil, s.nothing()
	}
	return all, nil
}

// applies reports whether a cell has anything to run.
func applies(c matrix.Cell) bool { return c.Expect != matrix.NA }

// jobs lists what the flags select, in the order of the matrix.
func (s *selection) jobs() ([]batch.Job, error) {
	if err := s.Check(); err != nil {
		return nil, err
	}
	chosen, err := s.chosen()
	if err != nil {
		return nil, err
	}
	var jobs []batch.Job
	for _, sc := range chosen {
		row := findRunnable(sc.Name)
		for _, c := range sc.Cells {
			cell, _ := row.Cell(c.Column, c.World)
			jobs = append(jobs, s.Jobs(sc.Name, cell)...)
		}
	}
	return jobs, nil
}

// columns returns the columns that the flags select. If they name a bug but no step, that is the
// column in which the bug is caught.
func (s *selection) columns() ([]string, error) {
	columns, err := parseSteps(s.steps)
	if err != nil || s.bug == "" || s.steps != "" {
		return columns, err
	}
	b, err := findBug(s.bug)
	return []string{b.Column}, err
}

// parseSteps turns "2", "1-3", "1,3" or "7-election" into columns; "" means all.
func parseSteps(text string) ([]string, error) {
	all := feature.Columns()
	if text == "" {
		return all, nil
	}
	last := feature.LastStep()
	var out []string
	for _, part := range saved.List(text) {
		if c := "0" + strings.TrimLeft(part, "0"); slices.Contains(all, c) {
			out = append(out, c)
			continue
		}
		from, to, ok := strings.Cut(part, "-")
		if !ok {
			to = from
		}
		a, err1 := strconv.Atoi(from)
		b, err2 := strconv.Atoi(to)
		if err1 != nil || err2 != nil || a < 1 || b < a || b > last {
			return nil, fmt.Errorf("-steps %q: want numbers from 1 to %d, such as 2 or 1-3, or a variant such as 7-election", text, last)
		}
		for _, c := range all {
			if n, _ := strconv.Atoi(feature.Step(c)); a <= n && n <= b {
				out = append(out, c)
			}
		}
	}
	return out, nil
}
