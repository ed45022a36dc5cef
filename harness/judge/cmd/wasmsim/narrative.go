package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/runpage"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/util/colour"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

const (
	wrapWidth         = 76 // where text is wrapped
	maxNarrativeLines = 16 // how many lines of its narrative a search shows
)

// printNarrative prints the narrative of the run r below its headline, and writes its page. r is the run first, cut
// down to fewer faults.
func (s invocation) printNarrative(ctx context.Context, first, r wasmsim.Result) error {
	file, err := s.writePage(r)
	if err != nil {
		return err
	}

	hint, err := s.hint(ctx, r)
	if err != nil {
		return err
	}

	next := []string{"Rerun:  " + s.replayCommand(r.Job.Seed), "Page:   " + file + "  (open it in a browser)"}
	if s.seed == 0 {
		next[0] += "  (from the start, with all that your store prints)"
	}
	measurements := slicesx.Map(r.Measurements, wasmsim.Measurement.String)
	for _, lines := range [][]string{wrapReason(r.DecidingFinding()), s.untestedEdits(), s.runtimeWarning(r.UnknownRuntime), measurements, quoteTraceback(*r.History), conflictingOps(r), lateCopies(r), lastRequests(r), hint, s.narrative(first, r), next} {
		if len(lines) > 0 {
			s.printLine("\n  %s", strings.Join(lines, "\n  "))
		}
	}
	return nil
}

func headline(r wasmsim.Result) string {
	run := fmt.Sprintf("Seed %d (%s)", r.Job.Seed, describe.Plural(r.Nodes, "node"))
	if r.FirstMembers != "" {
		run = fmt.Sprintf("Seed %d (%d machines, MEMBERS=%s)", r.Job.Seed, r.Nodes, r.FirstMembers)
	}
	switch verdict := r.DecidingFinding().Verdict; {
	case verdict == check.Violation:
		return colour.Broken.On("✗ " + run + " failed.")
	case verdict == check.Inconclusive:
		return colour.Undecided.On("? " + run + " is inconclusive.")
	case r.DidTooLittle() && r.Job.Stage == wasmsim.LastStage && r.BankTransfers == 0:
		return colour.Undecided.On("? " + run + " is inconclusive: no transfer succeeded.")
	case r.DidTooLittle():
		return colour.Undecided.On(fmt.Sprintf("? %s is inconclusive: your store answered only %s during the faults.", run, describe.Plural(r.OpsServed, "operation")))
	}
	return colour.Kept.On("✓ " + run + " passed.")
}

// untestedEdits says which of the reader's changes to the given file no verdict covers.
func (s invocation) untestedEdits() []string {
	if len(s.EditedFuncs) == 0 {
		return nil
	}
	return plain.Wrap(fmt.Sprintf("Your changes to %s in http.go were not tested: the simulator has its own version. make judge-%s runs yours.",
		strings.Join(s.EditedFuncs, " and "), s.makeTargetSuffix()), wrapWidth)
}

// runtimeWarning says what it means if the simulator does not know Go's runtime.
func (s invocation) runtimeWarning(unknown bool) []string {
	if !unknown {
		return nil
	}
	return plain.Wrap(fmt.Sprintf("The simulator does not know the runtime of %s, so a print may change a run. It knows that of GOTOOLCHAIN=%s.", s.GoVersion, wasmsim.KnownGo), wrapWidth)
}

// makeTargetSuffix returns what follows the hyphen in make sim-7.
func (s invocation) makeTargetSuffix() string {
	return cmp.Or(s.part, s.challenge, fmt.Sprint(s.stage))
}

// wrapReason wraps the first line of a finding and leaves the others as they are.
func wrapReason(f check.Finding) []string {
	if f.Verdict == check.Pass {
		return nil
	}
	return describe.WrapFirst(raftwatch.Heading(f.Checker)+": "+describe.Unpadded(f.Reason), wrapWidth)
}

func quoteTraceback(h history.History) []string {
	tb, found := nodeoutput.FirstTraceback(h)
	if !found {
		return nil
	}
	return tb.Quote()
}

// narrative returns the faults, the elections and the last messages of r, up to the violation.
func (s invocation) narrative(first, r wasmsim.Result) []string {
	until := rafttrace.EndOf(*r.History, r.DecidingFinding().Ops)
	lines := rafttrace.Lines(*r.History, rafttrace.Options{Until: until, ShowPrints: s.seed != 0, ShowAllLandmarks: true})

	if earlier := len(lines) - maxNarrativeLines; s.seed == 0 && earlier > 1 {
		lines = append([]string{fmt.Sprintf("  … %d earlier lines", earlier)}, lines[earlier:]...)
	}

	heading := "What happened"
	if taken := len(first.Faults) - len(r.Faults); taken > 0 {
		heading += fmt.Sprintf(", without %s that the failure does not need", describe.Plural(taken, "fault"))
	}
	all := []string{heading + "."}
	if len(r.Conditions) > 0 {
		all = append(all, plain.Wrap("Throughout: "+strings.Join(r.Conditions, "; ")+".", wrapWidth)...)
	}
	all = append(all, describeDraws(r)...)
	if slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, "⇒") }) {
		all = append(all, "Only relevant messages are shown (request ⇒ reply). 5@2 is entry 5 of term 2.")
	}
	for _, line := range lines {
		if strings.HasPrefix(line, "✗") {
			line = colour.Broken.On(line)
		}
		all = append(all, line)
	}
	return all
}

// describeDraws says what was unusual about the data of r. Shrinking has left only what a violation needs.
func describeDraws(r wasmsim.Result) []string {
	if len(r.Draws) == 0 {
		return nil
	}
	heading := "This seed adds: "
	if r.DecidingFinding().Verdict == check.Violation {
		heading = "This failure depends on what the seed adds: "
	}
	return plain.Wrap(heading+strings.Join(r.Draws, "; ")+".", wrapWidth)
}

// replayCommand returns the command that runs a seed again.
func (s invocation) replayCommand(seed uint64) string {
	command := fmt.Sprintf("make sim-%s SEED=%d", s.makeTargetSuffix(), seed)
	if s.diskOnly {
		command += " DISK=1"
	}
	if s.folder != "../mine" {
		command += " MINE=" + describe.Word(s.folder)
	}
	return command
}

// writePage draws a run and returns the name of the file.
func (s invocation) writePage(r wasmsim.Result) (string, error) {
	asks := fmt.Sprintf("Does your store keep the guarantees of %s with seed %d?", s.guaranteesSubject(), r.Job.Seed)
	findings := r.Findings
	if len(findings) == 0 {
		findings = []check.Finding{{Checker: "all", Verdict: check.Pass}}
	}
	file := filepath.Join(s.output, fmt.Sprintf("%s-seed-%d.html", cmp.Or(s.part, s.challenge, fmt.Sprint("stage-", s.stage)), r.Job.Seed))
	return file, cmdline.WriteTo(file, func(w io.Writer) error {
		return runpage.Write(w, r.History, findings, runpage.Options{Question: asks})
	})
}
