// Package report formats the matrix's results.
//
// It knows the six things that a cell of the matrix can say, and how to print them: as a table for
// people, as JSON for programs, as an SVG for pages.
package report

import (
	"encoding/json"
	"io"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/check"
)

// Cell is the result of one cell of the matrix. Its JSON form is stable.
type Cell = result.Cell

// Look is what a cell says, in one of six ways.
type Look = result.Look

// The six ways. The first three are as they should be.
const (
	Blank        = result.Blank        // the question makes no sense here
	Good         = result.Good         // passed, as it must
	Planned      = result.Planned      // failed, as it must
	Unexpected   = result.Unexpected   // failed, but must not
	LostTeeth    = result.LostTeeth    // passed, but must not: the harness has gone blind
	Inconclusive = result.Inconclusive // did too little, or could not decide
)

// NewCell judges the findings of a run against what its cell expects.
func NewCell(s matrix.Scenario, c matrix.Cell, seed uint64, findings []check.Finding) Cell {
	return result.New(s.Name, c, seed, findings)
}

// Matrix is the result of many cells.
type Matrix struct {
	Cells []Cell `json:"cells"`
	OK    bool   `json:"ok"` // every cell came out as expected
}

// Plan returns the matrix of some scenarios as it ought to come out, without running anything.
func Plan(scenarios []matrix.Scenario) *Matrix {
	m := &Matrix{}
	for _, s := range scenarios {
		for _, c := range s.Cells {
			f := check.Finding{Checker: c.Checker, Verdict: check.Pass}
			if c.Expect == matrix.Fails {
				f.Verdict = check.Violation
			}
			m.Add(NewCell(s, c, 0, []check.Finding{f}))
		}
	}
	return m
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
