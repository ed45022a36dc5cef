package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
	"zeyrho/harness/util/plain"
)

func runRun(ctx context.Context, args []string) (int, error) {
	return runCells(ctx, args, cmdline.Flags("run", "Runs one scenario against the named steps and prints a trace:\nthe phases, the faults, each checker's result, and the path of the history."), selection{})
}

func runReplay(ctx context.Context, args []string) (int, error) {
	return runCells(ctx, args, cmdline.Flags("replay", `Reruns a scenario with a given seed and prints a trace.

The seed determines the workload and the faults. A simulated run repeats exactly.
A run on real processes does not, because the timing varies, so a rare failure
may take several tries. The first run's history is kept: to check it again, use
go run ./harness judge.`), selection{again: "-again"})
}

// runCells runs the selected cells and tells the narrative of each.
func runCells(ctx context.Context, args []string, fs *flag.FlagSet, sel selection) (int, error) {
	sel.register(fs)
	fs.StringVar(&sel.bug, "bug", "", "plant the bug with this `id` or name first (see mutants)")
	fs.BoolVar(&sel.keepGoing, "keep-going", false, "keep a simulated cluster running after an invariant is violated, to see the effect on its clients")
	brief := fs.Bool("brief", false, "for an expected result, print one line and keep no history; otherwise print only what failed")
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	switch {
	case sel.again != "" && (sel.scenario == "" || sel.steps == ""):
		return cmdline.ExitUsage, errors.New("which run? Give -scenario, -steps and -seed, as the report printed them")
	case sel.scenario == "":
		return cmdline.ExitUsage, errors.New("which scenario? Name one with -scenario; list shows them all")
	}
	if sel.keep == "" && !*brief { // otherwise only surprises are kept
		sel.keep = cmdline.Output("runs")
	}
	sel.size = rig.Thorough
	m, _, err := sel.run(ctx)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if sel.json == "-" {
		return result.Status(m.Cells), nil
	}
	told := m.Cells
	if sel.Seeds > 1 {
		told = []result.Cell{result.Worst(told)} // one narrative is enough
	}
	for _, c := range told {
		if c.Look() == result.Blank {
			if sel.steps != "" {
				fmt.Printf("Scenario %s does not apply to %s.\n", c.Scenario, stepName(c.Column))
			}
			continue
		}
		if *brief && c.OK {
			fmt.Println(briefly(c))
			continue
		}
		if err := narrative(os.Stdout, c, sel.replayFlags(), *brief); err != nil {
			return cmdline.ExitUsage, err
		}
		fmt.Println()
	}
	return result.Status(m.Cells), nil
}

// replayFlags returns the flags that a replay needs apart from its cell, each after a space.
func (s *selection) replayFlags() (flags string) {
	if s.bug != "" {
		flags += " -bug " + s.bug
	}
	if s.keepGoing {
		flags += " -keep-going"
	}
	return flags
}

// briefly returns the one line for a cell that came out as expected.
func briefly(c result.Cell) string {
	line := fmt.Sprintf("The fault test of %s passed.", stepName(c.Column))
	if c.Look() == result.Planned { // its ✗ would pass for a verdict
		line = fmt.Sprintf("The fault test of %s found only the known weakness that step %s fixes.", stepName(c.Column), c.FixedBy)
	}
	if c.Weaker() {
		line += " It runs a deliberately weaker variant of the step."
	}
	return line
}

// narrative tells what happened in the run whose history c names. Repeating that run takes flags.
func narrative(w io.Writer, c result.Cell, flags string, brief bool) error {
	h, _, cell, err := loadHistory(c.History)
	if err != nil {
		return err
	}
	fmt.Fprintf(w, "Fault test of %s, %s, seed %d: %s\n", stepName(c.Column), worldName(c.World), c.Seed, cell.Asks)
	told, findings := h, cell.Judge(&h)
	if brief {
		told, findings = essentials(h, findings)
	}
	report.WriteNarrative(w, told)
	report.WriteFindings(w, cell, findings)
	conclude(w, c, fmt.Sprintf(" in %.1f s. History: %s", c.Seconds, c.History))
	if c.Look() == result.Unexpected {
		fmt.Fprintf(w, "Guarantee violated: %s\n", guaranteeOf(h, c.Checker))
	}
	fmt.Fprintf(w, "To rerun:  %s%s\n", c.Replay(), flags)
	return nil
}

// essentials returns what somebody with a red exercise needs of a run: the history without the note
// on small limits and, if a guarantee is broken, only the violations, without the checks that passed.
// A violation often ends the run early, and then other checkers are inconclusive for that reason alone.
func essentials(h history.History, findings []check.Finding) (history.History, []check.Finding) {
	h.Events = slices.DeleteFunc(slices.Clone(h.Events), limits.IsNote)
	if check.All(findings).Verdict == check.Violation {
		findings = slices.DeleteFunc(slices.Clone(findings), func(f check.Finding) bool { return f.Verdict != check.Violation })
		h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Seen })
	}
	return h, findings
}

// guaranteeOf returns the name of the promise that a checker has found broken in h. A checker that
// stands for many promises gives the name as the code of its event.
func guaranteeOf(h history.History, checker string) string {
	for _, e := range h.Events {
		if e.Kind == history.Broken && e.Node == checker {
			return cmp.Or(e.Code, checker)
		}
	}
	return checker
}

// conclude prints the cell's verdict and, if it is red as planned, the reason.
func conclude(w io.Writer, c result.Cell, more string) {
	fmt.Fprintf(w, "\n%s%s\n", result.Paint(c.Look(), c.Mark()), more)
	if c.Look() != result.Planned {
		return
	}
	for _, line := range plain.Wrap("Expected failure: "+matrix.Planned(c.Column, c.Why, c.FixedBy), 78) {
		fmt.Fprintln(w, line)
	}
}
