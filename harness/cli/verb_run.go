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
	return runCells(ctx, args, cmdline.Flags("run", "Runs one scenario against the named steps and tells what happened:\nthe phases, the faults, what every checker says, and where the history is."), selection{})
}

func runReplay(ctx context.Context, args []string) (int, error) {
	return runCells(ctx, args, cmdline.Flags("replay", `Runs a cell again by its seed and tells what happened.

The seed decides the workload and the plan of faults. The explorer repeats to
the letter. Real processes do not: the same plan meets different timing, so a rare
failure may take several tries. The history of the first run is still there:
judge looks at that history again.`), selection{again: "-again"})
}

// runCells runs the selected cells and tells the narrative of each.
func runCells(ctx context.Context, args []string, fs *flag.FlagSet, sel selection) (int, error) {
	sel.register(fs)
	fs.StringVar(&sel.bug, "bug", "", "plant the bug with this `id` or name first (see mutants)")
	fs.BoolVar(&sel.keepGoing, "keep-going", false, "let a simulated cluster run on after an invariant has broken, to see what its clients suffer")
	brief := fs.Bool("brief", false, "if a cell comes out as expected, say only that and keep no history; otherwise tell only what broke")
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	switch {
	case sel.again != "" && (sel.scenario == "" || sel.steps == ""):
		return cmdline.ExitUsage, errors.New("which cell? Give -scenario, -steps and -seed, as the report printed them")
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
				fmt.Printf("%s × %s: the question makes no sense for this step\n", c.Scenario, c.Column)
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
	line := fmt.Sprintf("%s: %s × %s", result.Paint(c.Look(), c.Mark()), c.Scenario, c.Column)
	if c.Look() == result.Planned { // its ✗ would pass for a verdict
		line = fmt.Sprintf("As expected: %s × %s shows only the weakness that step %s fixes", c.Scenario, c.Column, c.FixedBy)
	}
	if c.Weaker() {
		line += " (a deliberately weaker variant)"
	}
	return line
}

// narrative tells what happened in the run whose history c names. Repeating that run takes flags.
func narrative(w io.Writer, c result.Cell, flags string, brief bool) error {
	h, _, cell, err := loadHistory(c.History)
	if err != nil {
		return err
	}
	fmt.Fprintf(w, "%s × %s (%s world, seed %d): %s\n", c.Scenario, c.Column, c.World, c.Seed, cell.Asks)
	told, findings := h, cell.Judge(&h)
	if brief {
		told, findings = essentials(h, findings)
	}
	report.WriteNarrative(w, told)
	report.WriteFindings(w, cell, findings)
	conclude(w, c, fmt.Sprintf(" in %.1f s. The history: %s", c.Seconds, c.History))
	if c.Look() == result.Unexpected {
		fmt.Fprintf(w, "The guarantee “%s” is broken. ", guaranteeOf(h, c.Checker))
	}
	fmt.Fprintf(w, "Again: %s%s\n", c.Replay(), flags)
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
	for _, line := range plain.Wrap("Red as planned: "+matrix.Planned(c.Column, c.Why, c.FixedBy), 78) {
		fmt.Fprintln(w, line)
	}
}
