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
	if to.junitFile != "" && !strings.HasSuffix(strings.ToLower(to.junitFile), ".xml") { // as in -junit class/*, which would replace a bundle
		return fmt.Errorf("-junit %q: the name must end in .xml", to.junitFile)
	}
	return cmp.Or(spreadsheet.CheckBOM(to.csvFile, to.byteOrderMark), spreadsheet.CheckName(to.csvFile))
}

// report judges each clone, prints its verdict and adds it to the table. The JUnit report begins with its counts, so
// it is written at the end, also after an interruption.
func (to reports) report(ctx context.Context, clones []string, judged func(clone string) result) (err error) {
	var results []result
	defer func() { err = errors.Join(err, to.writeJUnit(results)) }()
	for i, clone := range clones {
		fmt.Fprintf(os.Stderr, "Grading %s (%d of %d) …\n", clone, i+1, len(clones))
		r := judged(clone)
		if ctx.Err() != nil {
			return errors.New("interrupted")
		}
		results = append(results, r)
		if err := errors.Join(to.print(r), to.addRow(r, i == 0)); err != nil {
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

// addRow adds a verdict to the table. The first replaces the file.
func (to reports) addRow(r result, isFirst bool) error {
	if to.csvFile == "" {
		return nil
	}
	var cells []string
	exercise := "exercise " + r.Exercise // a spreadsheet may take 7.1 for a date
	for _, text := range []string{r.Clone, exercise, r.Verdict, r.Why, r.Commit, r.Latest, r.Note} {
		cells = append(cells, spreadsheet.TextCell(fmt.Sprintf("%.*s", longestCell, text)))
	}
	row := spreadsheet.CSV([][]string{cells})
	if isFirst {
		return os.WriteFile(to.csvFile, []byte(to.tableHead()+row), 0o644)
	}

	f, err := os.OpenFile(to.csvFile, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(row)
	return errors.Join(err, f.Close())
}

func (to reports) tableHead() string {
	titles := spreadsheet.CSV([][]string{{"student", "exercise", "verdict", "why", "commit", "latest", "note"}})
	if to.byteOrderMark {
		return saved.Mark + titles
	}
	return titles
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
	if to.junitFile == "" || len(results) == 0 {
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
