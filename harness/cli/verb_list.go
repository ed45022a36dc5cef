package cli

import (
	"context"
	"fmt"
	"io"
	"os"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/slicesx"
)

func runList(_ context.Context, args []string) (int, error) {
	fs := cmdline.Flags("list", "Lists the scenarios: what each tests, and the expected result for each step.\nNothing is run.")
	var sel selection
	sel.registerCells(fs)
	grid := fs.Bool("grid", false, "print the matrix of expected results instead")
	svg := fs.String("svg", "", "draw that matrix to this `file` instead")
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	if !*grid && *svg == "" {
		sel.size, sel.yours = rig.Thorough, true // every cell, not only the matrix's
	}
	chosen, err := sel.chosen()
	if err != nil {
		return cmdline.ExitUsage, err
	}
	switch {
	case *svg != "":
		return cmdline.ExitOK, cmdline.WriteAndAnnounce(*svg, func(w io.Writer) error { report.Plan(chosen).WriteSVG(w); return nil })
	case *grid:
		report.Plan(chosen).WriteGrid(os.Stdout)
	default:
		for _, s := range chosen {
			listScenario(os.Stdout, s)
		}
	}
	return cmdline.ExitOK, nil
}

// listScenario prints the cells of a scenario, each below the question that it asks.
func listScenario(w io.Writer, s matrix.Scenario) {
	var questions []string
	lines := map[string]string{}
	for _, c := range slicesx.Filter(s.Cells, applies) {
		if lines[c.Asks] == "" {
			questions = append(questions, c.Asks)
		}
		lines[c.Asks] += cellLine(c)
	}
	if len(questions) > 0 {
		fmt.Fprintln(w, s.Name)
	}
	for _, question := range questions {
		fmt.Fprintf(w, "    %s\n%s", question, lines[question])
	}
}

func cellLine(c matrix.Cell) string {
	if c.Expect == matrix.Fails {
		return fmt.Sprintf("    %s %-4s fails→%s  (%s) %s\n", c.Column, c.World, c.FixedBy, c.Checker, c.Why)
	}
	return fmt.Sprintf("    %s %-4s %s\n", c.Column, c.World, c.Expect)
}
