package describe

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
