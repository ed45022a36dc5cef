// Package result defines the result of a cell, which compares the verdict with the expected one.
//
// Package report prints whole matrices of results.
package result

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/matrix"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
)

// Cell is the result of one cell of the matrix. Its JSON form is stable.
type Cell struct {
	Column   string  `json:"column"`
	Scenario string  `json:"scenario"`
	World    string  `json:"world"`
	Expected string  `json:"expected"` // pass, safe, fails, n/a
	FixedBy  string  `json:"fixed_by"`
	Verdict  string  `json:"verdict"` // pass, violation, inconclusive, n/a
	Checker  string  `json:"checker"` // the checker that gave the verdict; "" for a pass, which is unanimous
	Seed     uint64  `json:"seed"`
	Seconds  float64 `json:"seconds"`
	CPU      float64 `json:"cpu"` // processor time used by the run's programs, in seconds
	Reason   string  `json:"reason"`

	OK      bool   `json:"ok"`                // whether it came out as expected
	Why     string `json:"why,omitempty"`     // what a planned failure means
	History string `json:"history,omitempty"` // a file, if the history was kept
	// Undecided, if set, says why the first try was inconclusive. The cell then holds the second
	// try.
	Undecided string `json:"undecided,omitempty"`
}

// New judges the findings of a run of the named scenario against what its cell expects.
func New(name string, c matrix.Cell, seed uint64, findings []check.Finding) Cell {
	out := Cell{
		Column: c.Column, Scenario: name, World: c.World, Expected: string(c.Expect), FixedBy: c.FixedBy,
		Seed: seed, OK: c.AsExpected(findings), Why: c.Why, Verdict: "n/a",
	}
	if c.Expect != matrix.NA {
		f := telling(c, findings)
		out.Verdict = string(f.Verdict)
		if f.Verdict != check.Pass {
			out.Checker, out.Reason = f.Checker, f.Reason
		}
	}
	return out
}

// telling picks the most telling finding: an unexpected result if there is one, then the planned
// violation, then any finding.
func telling(c matrix.Cell, findings []check.Finding) check.Finding {
	var best check.Finding
	rank := -1
	for _, f := range findings {
		planned := c.Expect == matrix.Fails && f.Checker == c.Checker
		r := 0
		switch {
		case f.Verdict == check.Violation && !planned:
			r = 4
		case f.Verdict == check.Inconclusive && f.Checker == cause.HarnessChecker:
			r = 3 // most likely the reason why the others could not decide
		case f.Verdict == check.Inconclusive:
			r = 2
		case planned:
			r = 1
		}
		if r > rank {
			best, rank = f, r
		}
	}
	return best
}

// Replay returns the command line that runs the cell again.
func (c Cell) Replay() string {
	return fmt.Sprintf("go run ./harness replay -scenario %s -steps %s -world %s -seed %d",
		c.Scenario, strings.TrimLeft(c.Column, "0"), c.World, c.Seed)
}

// Worst returns the first cell with a wrong verdict, or failing that the first inconclusive cell,
// or failing that the first cell that has run.
func Worst(cells []Cell) Cell {
	rank := map[Look]int{Unexpected: 2, LostTeeth: 2, Inconclusive: 1, Blank: -1}
	return slices.MaxFunc(cells, func(a, b Cell) int { return rank[a.Look()] - rank[b.Look()] })
}

// Status returns the exit status for a run of cells.
func Status(cells []Cell) int {
	if len(cells) == 0 {
		return cmdline.ExitOK
	}
	switch Worst(cells).Look() {
	case Unexpected, LostTeeth:
		return cmdline.ExitViolation
	case Inconclusive:
		return cmdline.ExitInconclusive
	}
	return cmdline.ExitOK
}
