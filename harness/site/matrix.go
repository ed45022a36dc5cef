package site

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/feature"
)

// matrixFile is the picture that shows the matrix in the repository. The site shows tables instead.
const matrixFile = "assets/matrix.svg"

// plot names the scenarios that tell the story of the course, in the order in which the steps fix
// them. All others are folded.
var plot = []string{
	"contention", "client-paused", "kill-restart", "power-loss", "disk-gone",
	"months-of-writes", "leader-dies", "split", "multi-key", "coordinator-dies",
}

// matrix returns the matrix as make matrix ought to print it, with each scenario's question. A
// column's head links to its chapter, and a cell marked ▶ to its recorded run.
func (s *Site) matrix() string {
	shown := make([]string, len(plot))
	var rest []string
	for _, sc := range matrix.All() {
		row := s.row(sc.Once())
		if i := slices.Index(plot, sc.Name); i >= 0 {
			shown[i] = row
		} else if row != "" {
			rest = append(rest, row)
		}
	}
	return s.table(shown) + "\n\n" +
		`<p class="watch">A cell marked ` + playSign + " has a recorded run: click on it to watch.</p>\n\n" +
		fmt.Sprintf("<details>\n<summary>The other %d scenarios</summary>\n%s\n</details>", len(rest), s.table(rest))
}

const playSign = "▶\ufe0e" // as text, not as an emoji

func (s *Site) table(rows []string) string {
	// Steps 04 and 06 get their names on the path. Column 02 is not the store that the reader builds.
	renamed := map[string]string{"02": "shared memory", "04": "write-ahead log", "06": "snapshots"}
	head := `<th scope="col">What goes wrong</th>`
	for _, column := range feature.Columns() {
		step, name, _ := strings.Cut(matrix.Heading(column), "-")
		name = cmp.Or(renamed[step], name)
		head += fmt.Sprintf(`<th scope="col"><a href="%s">%s <small>%s</small></a></th>`, s.chapterOfStep(step), step, name)
	}
	return "<table class=\"matrix\">\n<thead><tr>" + head + "</tr></thead>\n<tbody>\n" + strings.Join(rows, "") + "</tbody>\n</table>"
}

// row returns the row of a scenario, or "" if it applies to no step.
func (s *Site) row(sc matrix.Scenario) string {
	first := slices.IndexFunc(sc.Cells, func(c matrix.Cell) bool { return c.Expect != matrix.NA })
	if first < 0 {
		return ""
	}
	row := fmt.Sprintf(`<tr><th scope="row">%s <code>%s</code></th>`, html.EscapeString(sc.Cells[first].Asks), sc.Name)
	cells := report.Plan([]matrix.Scenario{sc}).Cells
	for _, column := range feature.Columns() {
		var cell result.Cell
		for _, c := range cells {
			if c.Column == column && c.Look() > cell.Look() {
				cell = c
			}
		}
		row += s.cell(cell)
	}
	return row + "</tr>\n"
}

// cell returns a cell of the table. Its word is in a span, which narrow screens do not show.
func (s *Site) cell(c result.Cell) string {
	var attributes, text string
	switch c.Look() {
	case result.Good:
		attributes, text = `class="good"`, "✓<span> "+c.Expected+"</span>"
	case result.Planned:
		why := html.EscapeString(matrix.Planned(c.Column, c.Why, c.FixedBy))
		attributes, text = `class="planned" title="`+why+`"`, "✗<span> fails</span>→"+c.FixedBy
		if c.Weaker() {
			text += "*"
		}
	default:
		return "<td>–</td>"
	}
	if run := s.runOfCell(c.Scenario, c.Column); run != "" {
		text = fmt.Sprintf(`<a href="%s">%s <b aria-hidden="true">%s</b><i>: watch %s in step %s</i></a>`, run, text, playSign, c.Scenario, c.Column)
	}
	return "<td " + attributes + ">" + text + "</td>"
}

// runOfCell returns the page of a cell's recorded run (the last, if it has several), or "".
func (s *Site) runOfCell(name, column string) string {
	for _, r := range slices.Backward(s.recordings) {
		if r.scenario == name && (r.column == column || r.column == feature.Step(column)) {
			return "runs/" + r.page
		}
	}
	return ""
}

// chapterOfStep returns the page of a step's first chapter.
func (s *Site) chapterOfStep(step string) string {
	for _, c := range s.chapters {
		if c.opens(step) {
			return c.page
		}
	}
	return "index.html"
}
