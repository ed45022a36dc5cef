package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/result"
)

// terminalWidth is the length, in characters, that no printed line of the matrix exceeds.
const terminalWidth = 100

// cellWidth is the width of a cell in the terminal, without the space before it.
const cellWidth = 15

// place identifies a cell of the matrix.
type place struct{ scenario, column string }

// table is a matrix laid out in rows and columns.
type table struct {
	scenarios, columns []string
	cells              map[place]result.Cell // the zero cell where a question was not asked
}

// table lays the matrix out. Where a place has several results, it shows the worst.
func (m *Matrix) table() table {
	t := table{cells: map[place]result.Cell{}}
	for _, c := range m.Cells {
		if !slices.Contains(t.scenarios, c.Scenario) {
			t.scenarios = append(t.scenarios, c.Scenario)
		}
		if !slices.Contains(t.columns, c.Column) {
			t.columns = append(t.columns, c.Column)
		}
		at := place{c.Scenario, c.Column}
		old, ok := t.cells[at]
		if ok && c.World != old.World && c.Look() != result.Blank && old.Look() != result.Blank {
			c.World, old.World = both, both
		}
		if !ok || c.Look() > old.Look() {
			old = c
		}
		t.cells[at] = old
	}
	slices.Sort(t.columns)
	return t
}

// both is the world of a cell that was judged in both worlds.
const both = "both"

// only returns some columns of t, without the rows that are blank in all of them.
func (t table) only(columns []string) table {
	part := table{columns: columns, cells: t.cells}
	for _, s := range t.scenarios {
		if slices.ContainsFunc(columns, func(column string) bool { return t.cells[place{s, column}].Look() != result.Blank }) {
			part.scenarios = append(part.scenarios, s)
		}
	}
	return part
}

// nameWidth returns the width of the first column, which holds the scenarios' names.
func (t table) nameWidth() int {
	width := len("scenario")
	for _, s := range t.scenarios {
		width = max(width, len(s))
	}
	return width
}

// parts divides t into tables that fit the terminal. It fills them from the right, which keeps the
// steps that are clusters together.
func (t table) parts() []table {
	fit := max(1, (terminalWidth-t.nameWidth())/(1+cellWidth))
	var parts []table
	for end := len(t.columns); end > 0; end -= fit {
		part := t.only(t.columns[max(0, end-fit):end])
		if len(part.scenarios) > 0 {
			parts = append(parts, part)
		}
	}
	slices.Reverse(parts)
	return parts
}

// The sign after the mark of a weaker variant, and what it means.
const (
	weakerSign    = "*"
	weakerMeaning = "a deliberately weaker variant: another part of the same step fixes it"
)

// label returns the text of a cell: its mark, the sign of a weaker variant and, unless only real
// processes were used, its world.
func label(c result.Cell) string {
	text := c.Mark()
	if c.Weaker() {
		text += weakerSign
	}
	if (c.Look() == result.Good || c.Look() == result.Planned) && c.World != matrix.Real {
		text += " " + c.World
	}
	return text
}

// pad fills s with spaces to a width in characters.
func pad(s string, width int) string { return fmt.Sprintf("%-*s", max(0, width), s) }

// WriteGrid prints the matrix. If it is wider than 100 characters, it is printed in parts, one below
// the other.
func (m *Matrix) WriteGrid(w io.Writer) {
	t := m.table()
	for i, part := range t.parts() {
		if i > 0 {
			fmt.Fprintln(w)
		}
		part.write(w, t.nameWidth())
	}
	if left := len(t.scenarios) - len(t.only(t.columns).scenarios); left > 0 {
		fmt.Fprintf(w, "(%d more scenarios do not apply here)\n", left)
	}
}

func (t table) write(w io.Writer, nameWidth int) {
	line := pad("scenario", nameWidth)
	for _, column := range t.columns {
		line += " " + pad(matrix.Heading(column), cellWidth)
	}
	fmt.Fprintln(w, strings.TrimRight(line, " "))
	for _, s := range t.scenarios {
		line := pad(s, nameWidth)
		for _, column := range t.columns {
			c := t.cells[place{s, column}]
			line += " " + result.Paint(c.Look(), label(c)) + pad("", cellWidth-utf8.RuneCountInString(label(c)))
		}
		fmt.Fprintln(w, strings.TrimRight(line, " "))
	}
}

// WriteLegend prints the marks that WriteGrid shows, each with its meaning and its count. Each cell
// counts under one mark.
func (m *Matrix) WriteLegend(w io.Writer) {
	n, weaker := map[result.Look]int{}, 0
	for _, part := range m.table().parts() {
		for _, s := range part.scenarios {
			for _, column := range part.columns {
				c := part.cells[place{s, column}]
				if c.Weaker() {
					weaker++
				} else {
					n[c.Look()]++
				}
			}
		}
	}
	for _, l := range []result.Look{result.Good, result.Planned, result.Unexpected, result.LostTeeth, result.Inconclusive, result.Blank} {
		if n[l] > 0 {
			fmt.Fprintf(w, "  %s  %s (%d)\n", result.Paint(l, pad(result.Looks[l].Mark, 12)), result.Looks[l].Meaning, n[l])
		}
		if l == result.Planned && weaker > 0 {
			fmt.Fprintf(w, "  %s  %s (%d)\n", result.Paint(l, pad(result.Looks[l].Mark+weakerSign, 12)), weakerMeaning, weaker)
		}
	}
	if slices.ContainsFunc(m.Cells, func(c result.Cell) bool { return c.World == matrix.Sim && c.Look() != result.Blank }) {
		fmt.Fprintf(w, "  %s  simulated; the others use real processes\n", pad("sim", 12))
	}
}
