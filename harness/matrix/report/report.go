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
			m.Add(result.New(s.Name, c, 0, []check.Finding{f}))
		}
	}
	return m
}

// Add appends a cell.
func (m *Matrix) Add(c result.Cell) {
	m.OK = c.OK && (m.OK || len(m.Cells) == 0)
	m.Cells = append(m.Cells, c)
}

// WriteJSON writes v, indented.
func WriteJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(v)
}
