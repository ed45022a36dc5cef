package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// The indentation of a paragraph's heading and of its text.
const (
	headIndent = "  "
	textIndent = "      "
)

// WriteReasons explains every cell that is not plainly good: first the planned failures, then the
// surprises.
func (m *Matrix) WriteReasons(w io.Writer) {
	m.writePlanned(w)
	m.writeSurprises(w)
	m.writeSecondTries(w)
}

// beginSection returns the cells that fit. If there are any, it prints the title.
func (m *Matrix) beginSection(w io.Writer, title string, fits func(result.Cell) bool) []result.Cell {
	cells := slicesx.Filter(m.Cells, fits)
	if len(cells) > 0 {
		fmt.Fprintf(w, "\n%s:\n", title)
	}
	return cells
}

// writePlanned prints each reason for a planned failure once, below all the cells that it explains.
func (m *Matrix) writePlanned(w io.Writer) {
	var reasons []string
	explained := map[string][]result.Cell{}
	isPlanned := func(c result.Cell) bool { return c.Look() == result.Planned }
	for _, c := range m.beginSection(w, "Expected failures, and why", isPlanned) {
		reason := matrix.Planned(c.Column, c.Why, c.FixedBy)
		if explained[reason] == nil {
			reasons = append(reasons, reason)
		}
		explained[reason] = append(explained[reason], c)
	}
	for _, reason := range reasons {
		writeParagraph(w, result.Planned, names(explained[reason]), reason)
	}
}

// names lists cells by scenario, each column once: "leader-paused × 05, 06; split × 05, 06".
func names(cells []result.Cell) string {
	t := (&Matrix{Cells: cells}).table()
	var rows []string
	for _, s := range t.scenarios {
		absent := func(column string) bool { return t.cells[place{s, column}].Look() == result.Blank }
		columns := slices.DeleteFunc(slices.Clone(t.columns), absent)
		rows = append(rows, s+" × "+strings.Join(columns, ", "))
	}
	return strings.Join(rows, "; ")
}

// writeSurprises prints what went wrong in each run that did not come out as expected, and how to
// run it again.
func (m *Matrix) writeSurprises(w io.Writer) {
	for _, c := range m.beginSection(w, "Unexpected results", result.Cell.Surprises) {
		reason := c.Checker + ": " + c.Reason
		if c.Checker == simcheck.Inside && c.Look() == result.Unexpected {
			reason = "invariant violated: " + c.Reason
		}
		if c.Look() == result.LostTeeth {
			reason = "expected to fail, but passed: the checkers found nothing wrong."
		}
		writeParagraph(w, c.Look(), c.Scenario+" × "+c.Column, reason)
		again := textIndent + "rerun: " + c.Replay()
		if len(again) > terminalWidth { // continued as a shell would, so that it can still be pasted
			again = strings.Replace(again, " -world", " \\\n"+textIndent+"       -world", 1)
		}
		fmt.Fprintf(w, "%s\n%sread:  docs/%s.md\n", again, textIndent, matrix.StepName(c.Column))
	}
}

func (m *Matrix) writeSecondTries(w io.Writer) {
	wasRetried := func(c result.Cell) bool { return c.Undecided != "" }
	for _, c := range m.beginSection(w, "Run twice, because the first run was inconclusive", wasRetried) {
		writeParagraph(w, result.Inconclusive, c.Scenario+" × "+c.Column, c.Undecided)
	}
}

func writeParagraph(w io.Writer, l result.Look, heading, text string) {
	for _, line := range plain.Wrap(heading, terminalWidth-len(headIndent)) {
		fmt.Fprintln(w, headIndent+result.Paint(l, line))
	}
	for _, line := range plain.Wrap(text, terminalWidth-len(textIndent)) {
		fmt.Fprintln(w, textIndent+line)
	}
}
