package problems

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/rig/describe"
)

// csvText returns a header, and a row for each sheet.
func csvText(sheets []markedSheet) string {
	var text strings.Builder
	text.WriteString("file,chapter,seed,points,1,2,3,why 1,why 2,why 3,note,answer 1,answer 2,answer 3\r\n")
	for _, m := range sheets {
		points, verdicts, whys, typed := "", make([]string, 3), make([]string, 3), make([]string, 3)
		if m.answers != nil { // otherwise a zero would be a mark
			points = strconv.Itoa(m.points())
		}
		for i, a := range m.answers {
			verdicts[i], whys[i], typed[i] = a.verdict, describe.TextCell(a.why), answerCell(a.typed)
		}
		sheet := []string{describe.TextCell(m.file), m.chapter.name, describe.TextCell(m.seed), points}
		text.WriteString(strings.Join(slices.Concat(sheet, verdicts, whys, []string{describe.TextCell(m.note)}, typed), ",") + "\r\n")
	}
	return strings.ToValidUTF8(text.String(), "\ufffd") // a file's name may be any bytes
}

// convertible matches what a spreadsheet may turn into a number, a date or a truth value, such as 012, 1-3 and DEC 1.
var convertible = regexp.MustCompile(`(?i)^(\(?\d+(\W+\d+){0,2}[%)]?|\d[\d,.e]*|(dec|feb)\W*\d+(\W+\d+)?|true|false)$`)

// answerCell returns a cell that a spreadsheet shows as it was typed.
func answerCell(typed string) string {
	if convertible.MatchString(typed) {
		typed = "'" + typed
	}
	return describe.TextCell(typed)
}
