package tool

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"os"
	"strings"

	"zeyrho/harness/util/spreadsheet"
	"zeyrho/steps/support/saved"
)

// reports says in which forms the verdicts are wanted.
type reports struct {
	asJSON             bool
	csvFile, junitFile string // "" means none
	byteOrderMark      bool
}

func (to reports) check() error {
	return cmp.Or(spreadsheet.CheckBOM(to.csvFile, to.byteOrderMark), spreadsheet.CheckName(to.csvFile))
}

// report judges each clone and prints its verdict. It writes the files after each clone, so an interruption loses nothing.
func (to reports) report(ctx context.Context, clones []string, judged func(clone string) result) error {
	var results []result
	for i, clone := range clones {
		fmt.Fprintf(os.Stderr, "Judging %s (%d of %d) …\n", clone, i+1, len(clones))
		r := judged(clone)
		if ctx.Err() != nil {
			return errors.New("interrupted")
		}
		results = append(results, r)
		if err := errors.Join(to.print(r), to.writeCSV(results), to.writeJUnit(results)); err != nil {
			return err
		}
	}
	return nil
}

func (to reports) print(r result) error {
	if to.asJSON {
		return json.NewEncoder(os.Stdout).Encode(r)
	}
	line := strings.TrimSpace(fmt.Sprintf("%-14s  %s\n%s", r.Verdict, r.Clone, strings.TrimSpace(r.Note+"\n"+r.Why)))
	_, err := fmt.Println(strings.ReplaceAll(line, "\n", "\n    "))
	return err
}

// longestCell is how many characters of a cell are kept. A student's code can print more than a spreadsheet's cell holds.
const longestCell = 10_000

func (to reports) writeCSV(results []result) error {
	if to.csvFile == "" {
		return nil
	}
	rows := [][]string{{"student", "exercise", "verdict", "why", "commit", "latest", "note"}}
	for _, r := range results {
		var cells []string
		exercise := "exercise " + r.Exercise // a spreadsheet may take 7.1 for a date
		for _, text := range []string{r.Clone, exercise, r.Verdict, r.Why, r.Commit, r.Latest, r.Note} {
			cells = append(cells, spreadsheet.TextCell(fmt.Sprintf("%.*s", longestCell, text)))
		}
		rows = append(rows, cells)
	}
	table := spreadsheet.CSV(rows)
	if to.byteOrderMark {
		table = saved.Mark + table
	}
	return os.WriteFile(to.csvFile, []byte(table), 0o644)
}

// junitSuite is a JUnit report, with a test case for each clone.
type junitSuite struct {
	XMLName  struct{} `xml:"testsuite"`
	Name     string   `xml:"name,attr"`
	Tests    int      `xml:"tests,attr"`
	Failures int      `xml:"failures,attr"`
	Results  []result `xml:"testcase"`
}

func (to reports) writeJUnit(results []result) error {
	if to.junitFile == "" {
		return nil
	}
	suite := junitSuite{Name: "exercise " + results[0].Exercise, Tests: len(results), Results: results}
	for _, r := range results {
		if r.Why != "" {
			suite.Failures++
		}
	}
	text, err := xml.MarshalIndent(suite, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(to.junitFile, text, 0o644)
}
