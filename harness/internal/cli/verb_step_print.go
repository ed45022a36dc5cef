package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"zeyrho/harness/internal/text/describe"
	"zeyrho/harness/report"
	"zeyrho/harness/scenario"
)

// The layout of a section, in characters.
const (
	lineWidth      = 80
	scenarioWidth  = 21
	markWidth      = 17
	sentenceIndent = "    "
)

// write prints a section. Its cells are the results of its jobs, in the same order.
func (sec section) write(w io.Writer, step int, cells []report.Cell) {
	switch {
	case sec.topic == topicRest:
		sec.writeRest(w, step, cells)
	case len(cells) > 0:
		fmt.Fprintf(w, "%s\n\n", sec.topic.heading(step))
		sec.writeTable(w, cells)
	case sec.topic == topicBreaks:
		fmt.Fprint(w, "No scenario waits for a later step. For what real systems add, read\ndocs/real-systems.md.\n\n")
	}
}

func (t topic) heading(step int) string {
	switch {
	case t == topicFixed && step == 1:
		return "Step 01 is the first, so it had nothing to fix. What it can do:"
	case t == topicFixed:
		return fmt.Sprintf("What step %02d fixed:", step)
	case t == topicBreaks:
		return "What still breaks, as planned (fails→NN means that step NN fixes it):"
	}
	return fmt.Sprintf("Weaker variants of step %02d, which break on purpose:", step)
}

// writeRest sums up the scenarios that must simply pass, and shows only those that did not.
func (sec section) writeRest(w io.Writer, step int, cells []report.Cell) {
	if len(cells) == 0 {
		return
	}
	all := scenariosOf(cells)
	surprises := surprisesIn(cells)
	if len(surprises) == 0 {
		fmt.Fprintf(w, "%s The other %s pass.", report.Paint(report.Good, "✓"), describe.Plural(len(all), "scenario"))
	} else {
		fmt.Fprintf(w, "Of the other %s, %d did not pass:\n\n", describe.Plural(len(all), "scenario"), len(scenariosOf(surprises)))
		sec.writeTable(w, surprises)
		fmt.Fprint(w, "The rest pass.")
	}
	fmt.Fprintf(w, " To list them: go run ./harness list -steps %d\n\n", step)
}

// writeTable prints a row for each scenario of cells. Below it stand its question and, if it broke as planned, why.
func (sec section) writeTable(w io.Writer, cells []report.Cell) {
	columns := distinct(cells, func(c report.Cell) string { return c.Column })
	slices.Sort(columns)
	line := padded("", scenarioWidth)
	for _, column := range columns {
		line += padded(scenario.Heading(column), markWidth)
	}
	fmt.Fprintln(w, strings.TrimRight(line, " "))

	for _, name := range scenariosOf(cells) {
		line, why := padded(name, scenarioWidth), ""
		for _, column := range columns {
			c := worstAt(cells, name, column)
			mark := c.Mark()
			if c.Weaker() {
				mark = "✗ fails" // no later step fixes it
			}
			line += strings.Replace(padded(mark, markWidth), mark, report.Paint(c.Look(), mark), 1)
			if c.Look() == report.Planned {
				why = c.Why
			}
		}
		fmt.Fprintln(w, strings.TrimRight(line, " "))
		writeSentence(w, "", sec.question(name))
		writeSentence(w, report.Paint(report.Planned, "✗"), why)
	}
	fmt.Fprintln(w)
}

// question returns what the named scenario asks in the last column, which is the step's own.
func (sec section) question(name string) (question string) {
	for _, j := range sec.jobs {
		if j.scenario.Name == name {
			question = j.cell.Question
		}
	}
	return question
}

// writeSentence prints text below a row. A sign, if there is one, stands in the margin of its first line.
func writeSentence(w io.Writer, sign, text string) {
	for i, line := range describe.Wrap(text, lineWidth-len(sentenceIndent)) {
		margin := sentenceIndent
		if i == 0 && sign != "" {
			margin = "  " + sign + " "
		}
		fmt.Fprintln(w, margin+line)
	}
}

// writeReasons explains the cells that were not as expected or were tried twice, and says how to run them again.
func writeReasons(w io.Writer, cells []report.Cell) {
	isExplained := func(c report.Cell) bool { return c.OK && c.Undecided == "" }
	var reasons strings.Builder
	matrixOf(slices.DeleteFunc(slices.Clone(cells), isExplained)).WriteReasons(&reasons)
	if reasons.Len() > 0 {
		fmt.Fprintf(w, "%s\n\n", strings.TrimSpace(reasons.String()))
	}
}

// nameSurprises prints a line for each cell that was not as expected, however many seeds showed it.
func nameSurprises(w io.Writer, cells []report.Cell) {
	name := func(c report.Cell) string {
		return fmt.Sprintf("scenario %s on %s: %s", c.Scenario, scenario.Heading(c.Column), worstAt(cells, c.Scenario, c.Column).Mark())
	}
	for _, line := range distinct(surprisesIn(cells), name) {
		fmt.Fprintln(w, line)
	}
}

// worstAt returns the worst result of a scenario in a column, or the zero Cell if it has none.
func worstAt(cells []report.Cell, name, column string) report.Cell {
	elsewhere := func(c report.Cell) bool { return c.Scenario != name || c.Column != column }
	here := slices.DeleteFunc(slices.Clone(cells), elsewhere)
	if len(here) == 0 {
		return report.Cell{}
	}
	return worst(here)
}

func surprisesIn(cells []report.Cell) []report.Cell {
	return slices.DeleteFunc(slices.Clone(cells), func(c report.Cell) bool { return c.OK })
}

func scenariosOf(cells []report.Cell) []string {
	return distinct(cells, func(c report.Cell) string { return c.Scenario })
}

// distinct returns the keys of cells, each once, in the order in which they first occur.
func distinct(cells []report.Cell, key func(report.Cell) string) (keys []string) {
	for _, c := range cells {
		if k := key(c); !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	return keys
}

// padded fills text with spaces to a width in characters.
func padded(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-utf8.RuneCountInString(text)))
}
