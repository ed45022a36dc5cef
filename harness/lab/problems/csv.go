package problems

import (
	"regexp"
	"slices"
	"strconv"

	"zeyrho/harness/util/spreadsheet"
)

// csvText returns a header, and a row for each sheet.
func csvText(sheets []markedSheet, withKey bool) string {
	header := []string{"file", "chapter", "seed", "points", "1", "2", "3", "why 1", "why 2", "why 3", "note", "answer 1", "answer 2", "answer 3"}
	if withKey {
		header = append(header, "problem 1", "key 1", "problem 2", "key 2", "problem 3", "key 3")
	}
	rows := [][]string{header}
	for _, m := range sheets {
		row := m.cells()
		if withKey {
			row = append(row, m.keyCells()...)
		}
		rows = append(rows, row)
	}
	return spreadsheet.CSV(rows)
}

func (m markedSheet) cells() []string {
	points, verdicts, whys, typed := "", make([]string, 3), make([]string, 3), make([]string, 3)
	if m.answers != nil { // otherwise a zero would be a mark
		points = strconv.Itoa(m.points())
	}
	for i, a := range m.answers {
		verdicts[i], whys[i], typed[i] = a.verdict, spreadsheet.TextCell(a.why), answerCell(a.typed)
	}
	sheet := []string{spreadsheet.TextCell(m.file), m.chapter.name, spreadsheet.TextCell(m.seed), points}
	return slices.Concat(sheet, verdicts, whys, []string{spreadsheet.TextCell(m.note)}, typed)
}

// keyCells returns each problem with a right answer.
func (m markedSheet) keyCells() []string {
	cells := make([]string, 6)
	for i, a := range m.answers {
		cells[2*i], cells[2*i+1] = spreadsheet.TextCell(a.task.wording()), answerCell(a.task.key.answer())
	}
	return cells
}

// convertible matches what a spreadsheet may turn into a number, a date or a truth value, such as 012, 1-3 and DEC 1.
var convertible = regexp.MustCompile(`(?i)^(\(?\d+(\W+\d+){0,2}[%)]?|\d[\d,.e]*|(dec|feb)\W*\d+(\W+\d+)?|true|false)$`)

// answerCell returns a cell that a spreadsheet shows as it was typed.
func answerCell(typed string) string {
	if convertible.MatchString(typed) {
		typed = "'" + typed
	}
	return spreadsheet.TextCell(typed)
}
