//go:build !early

package main

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/gctune"
)

var simVerbs = map[string]verb{
	"sim":     runSim,
	"gateway": runGateway,
}

// runSim runs a cluster in a simulated world. The history goes to -out, and a report as JSON to standard
// output.
func runSim(c config, out io.Writer) error {
	gctune.CollectLess(400)
	runtime.GOMAXPROCS(1) // the world has one thread, and a collector that runs beside it costs more
	r, err := simulate(c)
	if err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	if c.out != "" {
		h := *r.History
		if c.cited && asExpected(r) {
			h = history.History{Header: h.Header, Ops: check.Cited(h, r.Findings...)}
		}
		if err := history.Write(out, h); err != nil {
			return err
		}
	}
	return writeReport(os.Stdout, r, r.Verdict, r.Checker, r.Reason)
}

// asExpected reports whether a run has broken the promise that its scenario must break, if any, and no
// other.
func asExpected(r *clustersim.Report) bool {
	s, _ := clustersim.Find(r.Scenario) // a plan need not belong to a scenario
	var broken []string
	for _, f := range r.Findings {
		if f.Verdict != check.Pass {
			broken = append(broken, f.Checker)
		}
	}
	return r.Verdict != check.Inconclusive && strings.Join(broken, " ") == s.Broken[r.Column]
}

func simulate(c config) (*clustersim.Report, error) {
	if c.plan != "" {
		text, err := os.ReadFile(c.plan)
		if err != nil {
			return nil, err
		}
		p, err := clustersim.ReadPlan(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.plan, err)
		}
		return clustersim.Run(p, c.events)
	}
	s, err := clustersim.Find(c.scenario)
	if err != nil {
		return nil, err
	}
	s.KeepGoing = c.keepGoing
	r, err := s.Seeds(c.column, c.seed, c.seeds, c.quick, c.events)
	if err != nil || !c.shrink {
		return r, err
	}
	return clustersim.Shrink(r), nil
}
