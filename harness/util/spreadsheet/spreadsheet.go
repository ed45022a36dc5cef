// Package spreadsheet writes CSV that is safe to open in a spreadsheet.
package spreadsheet

import (
	"errors"
	"fmt"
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

// CSV returns a table in valid UTF-8. Each cell must be a number, a word of our own, or a TextCell.
func CSV(rows [][]string) string {
	var table strings.Builder
	for _, cells := range rows {
		table.WriteString(strings.Join(cells, ",") + "\r\n")
	}
	return strings.ToValidUTF8(table.String(), "\ufffd") // a file's name may be any bytes
}

// CheckName refuses a file for the flag -csv that may be a student's work, as in -csv class/*.
func CheckName(csvFile string) error {
	if csvFile != "" && !strings.HasSuffix(strings.ToLower(csvFile), ".csv") {
		return fmt.Errorf("-csv %q: the name must end in .csv", csvFile)
	}
	return nil
}

// CheckBOM refuses the flag -bom without -csv.
func CheckBOM(csvFile string, withBOM bool) error {
	if withBOM && csvFile == "" {
		return errors.New("-bom changes the file of -csv, so name one: -csv marks.csv")
	}
	return nil
}
