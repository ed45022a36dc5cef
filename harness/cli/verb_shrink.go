package cli

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/judge/runpage"
	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/matrix/engines/crash"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/support/saved"
)

// shrinking holds the flags of shrink.
type shrinking struct {
	scenario string
	column   string
	seed     uint64
	seeds    int
	bug      string
	keep     string
	plan     string
	page     string
}

func runShrink(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("shrink", `Finds a simulated run in which a step violates a guarantee, and minimises its plan
to the fewest faults, clients and requests that still fail. It prints the minimal
run and saves the plan.

It works on the simulated tests of step 04 (power-loss, disk-errors, bit-rot) and
of the clusters from step 05 on. To try it on an expected failure:

  go run ./harness shrink -scenario wrong-promotion -steps 5 -page page.html

The other tests should pass, so plant a bug first:

  go run ./harness shrink -scenario power-loss -steps 4 -bug 04a`)
	var s shrinking
	var steps string
	fs.StringVar(&s.scenario, "scenario", "", "the scenario")
	fs.StringVar(&steps, "steps", "", "the step (default 4, or the one that -plan is for)")
	fs.Uint64Var(&s.seed, "seed", 1, "`seed` of the workload, as the report printed it")
	fs.IntVar(&s.seeds, "seeds", 20, "clusters: try this many seeds, from -seed on, until one fails")
	fs.StringVar(&s.bug, "bug", "", "plant the bug with this `id` or name first (see mutants)")
	fs.StringVar(&s.keep, "keep", cmdline.Output("runs"), "keep the plan in this `directory`")
	fs.StringVar(&s.plan, "plan", "", "replay the plan in this `file` exactly, without shrinking it")
	fs.StringVar(&s.page, "page", "", "clusters: write the failing run, or else the last run, to this HTML `file`")
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	columns, err := s.columns(steps)
	switch {
	case err != nil:
		return cmdline.ExitUsage, err
	case s.scenario == "" && s.plan == "":
		return cmdline.ExitUsage, errors.New("which scenario? Give -scenario and -seed, as the report printed them; or -plan")
	case len(columns) != 1 || !feature.Journal.In(columns[0]):
		return cmdline.ExitUsage, fmt.Errorf("-steps %s: must be a single step, 4 or later", steps)
	}
	s.column = columns[0]
	runner, err := openRunner(ctx, s.bug, matrix.Options{Columns: columns})
	if err != nil {
		return cmdline.ExitUsage, err
	}
	defer runner.Close()
	shrink := s.journal
	if feature.Cluster.In(s.column) {
		shrink = s.cluster
	}
	got, err := shrink(ctx, runner)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	return s.tell(os.Stdout, got), nil
}

// columns returns the columns that -steps names. A plan says itself which one it is for.
func (s *shrinking) columns(steps string) ([]string, error) {
	named, err := parseSteps(cmp.Or(steps, "4"))
	if err != nil || s.plan == "" {
		return named, err
	}
	column, err := columnOfPlan(s.plan)
	if err != nil {
		return nil, err
	}
	sameStep := func(c string) bool { return feature.Step(c) == feature.Step(column) }
	if steps != "" && !slices.ContainsFunc(named, sameStep) {
		return nil, fmt.Errorf("-steps %s: %s is a plan for step %s; leave out -steps", steps, s.plan, column)
	}
	return []string{column}, nil
}

// columnOfPlan checks the plan in a file and returns the column that it is for.
func columnOfPlan(file string) (string, error) {
	text, err := saved.ReadFile(file)
	if err != nil {
		return "", err
	}
	var fields map[string]any
	if err := json.Unmarshal(text, &fields); err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}

	p := clustersim.Plan{Column: "04"}
	if fields["what"] != nil || fields["requests"] != nil {
		_, err = crash.ReadPlan(text)
	} else {
		p, err = clustersim.ReadPlan(text)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	return p.Column, nil
}

// journal shrinks or replays a run of step 04.
func (s *shrinking) journal(ctx context.Context, runner *matrix.Runner) (got driverout.Simulation, err error) {
	if s.plan != "" {
		got, err = runner.ReplayPlan(ctx, s.plan)
		s.seed = got.Seed
	} else if got, err = runner.Shrink(ctx, s.scenario, s.seed); err == nil && got.Verdict == check.Violation {
		err = s.keepPlan(got.Plan)
	}
	return got, err
}

// cluster shrinks or replays a run of a step from 05 on.
func (s *shrinking) cluster(ctx context.Context, runner *matrix.Runner) (got driverout.Simulation, err error) {
	var h history.History
	if s.plan == "" {
		if got, err = runner.ShrinkCluster(ctx, s.scenario, s.column, s.seed, s.seeds); err != nil {
			return got, err
		}
		s.seed = got.Seed
		if err = s.keepPlan(got.Plan); err != nil || s.page == "" {
			return got, err
		}
	}
	if got, h, err = runner.SimulatePlan(ctx, s.plan); err == nil && s.page != "" {
		err = writePage(s.page, got, h)
	}
	s.scenario, s.column, s.seed = got.Scenario, got.Column, got.Seed
	return got, err
}

func (s *shrinking) keepPlan(plan any) error {
	name := fmt.Sprintf("%s-%s-%d-%s", s.scenario, s.column, s.seed, s.bug)
	s.plan = filepath.Join(s.keep, strings.TrimRight(name, "-")+".plan.json")
	return writeJSON(s.plan, plan)
}

// tell prints what was found and returns the exit status.
func (s *shrinking) tell(w io.Writer, got driverout.Simulation) int {
	what := fmt.Sprintf("%s, seed %d", testName(cmp.Or(s.scenario, s.plan), s.column), s.seed)
	again := fmt.Sprintf("go run ./harness shrink -steps %s -plan %s", strings.TrimLeft(s.column, "0"), s.plan)
	if s.bug != "" {
		what += ", with the bug " + s.bug
		again += " -bug " + s.bug
	}
	code := cmdline.ExitOK
	switch got.Verdict {
	case check.Pass:
		fmt.Fprintf(w, "%s: no violation found.\n", what)
	case check.Inconclusive:
		fmt.Fprintf(w, "%s: %s\n", what, strings.TrimPrefix(got.Checker+": "+got.Reason, ": "))
		for _, f := range got.Findings { // the first reason may hide the cause, such as a misspelt trigger
			if f.Verdict == check.Inconclusive && f.Reason != got.Reason {
				fmt.Fprintf(w, "Also, %s: %s\n", f.Checker, f.Reason)
			}
		}
		return cmdline.ExitInconclusive
	default:
		fmt.Fprintf(w, "%s\n\n%s\n", result.Paint(result.Unexpected, what+": "+got.Checker), got.Narrative)
		code = cmdline.ExitViolation
	}
	if s.plan != "" {
		fmt.Fprintf(w, "To replay exactly this run:  %s\n", again)
	}
	return code
}

// writePage writes a simulated run as a page.
func writePage(name string, got driverout.Simulation, h history.History) error {
	// A shrunken plan may give the other checkers too little to judge.
	findings := slices.DeleteFunc(slices.Clone(got.Findings), func(f check.Finding) bool {
		return got.Verdict == check.Violation && f.Checker != got.Checker && f.Verdict != check.Pass
	})
	var o runpage.Options
	if sc, err := findScenario(got.Scenario); err == nil {
		cell, _ := sc.Cell(got.Column, matrix.Sim)
		o = about(cell, findings)
	}
	return cmdline.WriteAndAnnounce(name, func(w io.Writer) error { return runpage.Write(w, &h, findings, o) })
}
