package grade

import (
	"encoding/xml"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/util/spreadsheet"
)

// Text returns the sheet as it is printed in a terminal.
func (s Sheet) Text() string {
	lines := []string{fmt.Sprintf("%-14s  %s", s.Verdict, s.Folder)}
	if s.Verdict != NotJudged {
		lines = append(lines, s.score())
	}
	for _, test := range s.Tests {
		lines = append(lines, test.Figures...)
	}
	if s.Why != "" {
		lines = append(lines, s.Why)
	}
	if s.Again != "" {
		lines = append(lines, "Rerun: "+s.Again)
	}
	return strings.ReplaceAll(strings.Join(lines, "\n"), "\n", "\n    ")
}

func (s Sheet) score() string {
	score := fmt.Sprintf("%d of %d points", s.Points, s.Possible)
	if s.Undecided > 0 {
		score += fmt.Sprintf(", and %s undecided", describe.Plural(s.Undecided, "test"))
	}
	return score
}

// CSV returns a row for each store and a column for each test. A test's cell is 1 or 0,
// or empty if the test does not count. There must be a sheet, and all must have the same tests.
func CSV(sheets []Sheet) string {
	return spreadsheet.CSV(append([][]string{sheets[0].header()}, slicesx.Map(sheets, Sheet.row)...))
}

func (s Sheet) header() []string {
	tests := slicesx.Map(s.Tests, func(test Test) string { return test.Name })
	return slices.Concat([]string{"student", "verdict", "points", "possible"}, tests, []string{"figures", "why", "again", "undecided"})
}

func (s Sheet) row() []string {
	number := strconv.Itoa
	if s.Verdict == NotJudged { // a zero would be a mark
		number = func(int) string { return "" }
	}
	cells := []string{spreadsheet.TextCell(s.Folder), spreadsheet.TextCell(s.Verdict), number(s.Points), number(s.Possible)}
	var figures []string
	for _, test := range s.Tests {
		switch {
		case test.Result == Pass:
			cells = append(cells, number(1))
		case test.Result.counts():
			cells = append(cells, number(0))
		default:
			cells = append(cells, "")
		}
		figures = append(figures, test.Figures...)
	}
	return append(cells, spreadsheet.TextCell(strings.Join(figures, "\n")), spreadsheet.TextCell(s.Why), spreadsheet.TextCell(s.Again), number(s.Undecided))
}

// JUnit returns a report with a test case for each store.
func JUnit(sheets []Sheet) string {
	suite := struct {
		XMLName  struct{} `xml:"testsuite"`
		Name     string   `xml:"name,attr"`
		Tests    int      `xml:"tests,attr"`
		Failures int      `xml:"failures,attr"`
		Cases    []Sheet  `xml:"testcase"`
	}{Name: ownStore, Tests: len(sheets), Cases: sheets}
	suite.Failures = slicesx.Count(sheets, func(s Sheet) bool { return s.Why != "" })
	text, _ := xml.MarshalIndent(suite, "", "  ") // any string and number can be encoded
	return string(text)
}

// Markdown returns a table of tests for each store.
func Markdown(sheets []Sheet) string {
	var page strings.Builder
	for _, s := range sheets {
		fmt.Fprintf(&page, "### %s: %s", literal(s.Folder), s.Verdict)
		if s.Verdict != NotJudged {
			fmt.Fprintf(&page, ", %s\n\n| test | result | asks |\n|---|---|---|", s.score())
			for _, test := range s.Tests {
				asks := strings.Join(append([]string{test.Asks}, test.Figures...), " · ")
				fmt.Fprintf(&page, "\n| %s | %s %s | %s |", test.Name, test.Result.Mark(), test.Result, literal(asks))
			}
		}
		page.WriteString("\n\n")
		if s.Why != "" { // indented, because a store's words could close a fence
			why := strings.TrimSpace(s.Why + "\n\n" + s.Again)
			page.WriteString("    " + strings.NewReplacer("\n", "\n    ", "\r", " ").Replace(why) + "\n\n")
		}
	}
	return page.String()
}

var markup = regexp.MustCompile("[\\\\`*_\\[\\]<>|&~#$]")

// literal returns Markdown that shows text as it is, on one line.
func literal(text string) string {
	return markup.ReplaceAllString(plain.OneLine(text), `\$0`)
}
