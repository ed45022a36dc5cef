// Package spreadsheet writes CSV that is safe to open in a spreadsheet.
package spreadsheet

import (
	"regexp"
	"strings"
)

// formula matches the beginning of a cell that a spreadsheet might evaluate.
var formula = regexp.MustCompile(`^([\t\r\n]|\s*[=+\-@])`)

// TextCell returns a cell of CSV that a spreadsheet shows as text. It is always quoted, because some
// spreadsheets also split at a semicolon or a tab.
func TextCell(text string) string {
	if formula.MatchString(text) {
		text = "'" + text
	}
	return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
}

// ByteOrderMark makes Excel read a CSV file that begins with it as UTF-8. Many scripts then miss the first column.
const ByteOrderMark = "\ufeff"

// CSV returns a table in valid UTF-8. Each cell must be a number, a word of our own, or a TextCell.
func CSV(rows [][]string) string {
	var table strings.Builder
	for _, cells := range rows {
		table.WriteString(strings.Join(cells, ",") + "\r\n")
	}
	return strings.ToValidUTF8(table.String(), "\ufffd") // a file's name may be any bytes
}
