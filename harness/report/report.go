// Package report answers: what was the result, and was it what we expected?
//
// It knows the six things that a cell of the matrix can say, and how to print them: as a table for
// people, as JSON for programs, as an SVG for pages.
package report

import (
	"encoding/json"
	"io"

	"github.com/fatih/color"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/text/ink"
	"zeyrho/harness/scenario"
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

// Matrix is the result of many cells.
type Matrix struct {
	Cells []Cell `json:"cells"`
	OK    bool   `json:"ok"` // every cell came out as expected
}

// NewCell judges the findings of a run against what its cell expects.
func NewCell(s scenario.Scenario, c scenario.Cell, seed uint64, findings []check.Finding) Cell {
	out := Cell{
		Column: c.Column, Scenario: s.Name, World: c.World, Expected: string(c.Expect), FixedBy: c.FixedBy,
		Seed: seed, OK: c.AsExpected(findings), Why: c.Why, Verdict: "n/a",
	}
	if c.Expect != scenario.NA {
		f := telling(c, findings)
		out.Verdict = string(f.Verdict)
		if f.Verdict != check.Pass {
			out.Checker, out.Reason = f.Checker, f.Reason
		}
	}
	return out
}

// Plan returns the matrix of some scenarios as it ought to come out, without running anything.
func Plan(scenarios []scenario.Scenario) *Matrix {
	m := &Matrix{}
	for _, s := range scenarios {
		for _, c := range s.Cells {
			f := check.Finding{Checker: c.Checker, Verdict: check.Pass}
			if c.Expect == scenario.Fails {
				f.Verdict = check.Violation
			}
			m.Add(NewCell(s, c, 0, []check.Finding{f}))
		}
	}
	return m
}

// telling picks the most telling finding: an unexpected result if there is one, then the planned
// violation, then any finding.
func telling(c scenario.Cell, findings []check.Finding) check.Finding {
	var best check.Finding
	rank := -1
	for _, f := range findings {
		planned := c.Expect == scenario.Fails && f.Checker == c.Checker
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

// Add appends a cell.
func (m *Matrix) Add(c Cell) {
	m.OK = c.OK && (m.OK || len(m.Cells) == 0)
	m.Cells = append(m.Cells, c)
}

// Counts returns how many cells there are of each Look.
func (m *Matrix) Counts() map[Look]int {
	n := map[Look]int{}
	for _, c := range m.Cells {
		n[c.Look()]++
	}
	return n
}

// WriteJSON writes v, indented.
func WriteJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// Look is what a cell says, in one of six ways.
type Look int

// The six ways. The first three are as they should be.
const (
	Blank        Look = iota // the question makes no sense here
	Good                     // passed, as it must
	Planned                  // failed, as it must
	Unexpected               // failed, but must not
	LostTeeth                // passed, but must not: the harness has gone blind
	Inconclusive             // did too little, or could not decide
)

// looks holds the appearance and the meaning of each Look.
var looks = [...]struct {
	mark, meaning string
	tile          string // its class in the picture
	colour        ink.Ink
}{
	Blank:        {"–", "the question makes no sense for this step", "tile", ink.Ink{color.Faint}},
	Good:         {"✓ pass, safe", "the step kept its promise; safe: it may refuse, but never lies or loses", "good", ink.Kept},
	Planned:      {"✗ fails→NN", "the step broke, as planned: the harness saw it, and step NN fixes it", "planned", ink.Broken},
	Unexpected:   {"‼ FAILED", "broke, but should not have", "odd", ink.Ink{color.BgRed, color.FgWhite, color.Bold}},
	LostTeeth:    {"⚠ LOST TEETH", "should have broken but did not: the harness has gone blind", "odd", ink.Ink{color.BgYellow, color.FgBlack}},
	Inconclusive: {"? UNDECIDED", "inconclusive: the run did too little, or could not be judged", "odd", ink.Undecided},
}

// Look returns how the cell looks.
func (c Cell) Look() Look {
	fails := c.Expected == string(scenario.Fails)
	switch {
	case c.Expected == string(scenario.NA), c == Cell{}: // the zero Cell: nothing was asked
		return Blank
	case c.OK && fails:
		return Planned
	case c.OK:
		return Good
	case c.Verdict == string(check.Inconclusive):
		return Inconclusive
	case c.Verdict == string(check.Pass):
		return LostTeeth
	}
	return Unexpected
}

// Mark returns what the cell shows: a symbol and a word, so that it can be read without colour.
func (c Cell) Mark() string {
	switch c.Look() {
	case Good:
		return "✓ " + c.Expected
	case Planned:
		return "✗ fails→" + c.FixedBy
	}
	return looks[c.Look()].mark
}

// Weaker reports whether the cell is red as planned under the very step that fixes it. Such a cell
// runs a deliberately weaker variant of that step.
func (c Cell) Weaker() bool { return c.Look() == Planned && scenario.StepOf(c.Column) == c.FixedBy }
