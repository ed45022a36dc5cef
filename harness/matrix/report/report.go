// Package report formats the matrix's results.
//
// It prints the cells of package result: as a table for people, as JSON for programs, as an SVG
// for pages.
package report

import (
	"encoding/json"
	"io"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/check"
)

// NewCell judges the findings of a run against what its cell expects.
func NewCell(s matrix.Scenario, c matrix.Cell, seed uint64, findings []check.Finding) result.Cell {
	return result.New(s.Name, c, seed, findings)
}

// Matrix is the result of many cells.
type Matrix struct {
	Cells []result.Cell `json:"cells"`
	OK    bool          `json:"ok"` // every cell came out as expected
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
func (m *Matrix) Add(c result.Cell) {
	m.OK = c.OK && (m.OK || len(m.Cells) == 0)
	m.Cells = append(m.Cells, c)
}

// Counts returns how many cells there are of each Look.
func (m *Matrix) Counts() map[result.Look]int {
	n := map[result.Look]int{}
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
