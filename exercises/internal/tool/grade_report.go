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

// report judges each clone and prints its verdict. It also adds the verdict to the files, which are complete after each
// clone, so an interruption loses nothing.
func (to reports) report(ctx context.Context, clones []string, judged func(clone string) result) error {
	table := csvTable{file: to.csvFile, byteOrderMark: to.byteOrderMark}
	suite := junitSuite{file: to.junitFile}
	for i, clone := range clones {
		fmt.Fprintf(os.Stderr, "Judging %s (%d of %d) …\n", clone, i+1, len(clones))
		r := judged(clone)
		if ctx.Err() != nil {
			return errors.New("interrupted")
		}
		if err := errors.Join(to.print(r), table.add(r), suite.add(r)); err != nil {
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

// csvTable is a table with a row for each clone. Its first row replaces the file.
type csvTable struct {
	file          string // "" means none
	byteOrderMark bool
	size          int
}

func (t *csvTable) add(r result) error {
	if t.file == "" {
		return nil
	}
	var cells []string
	exercise := "exercise " + r.Exercise // a spreadsheet may take 7.1 for a date
	for _, text := range []string{r.Clone, exercise, r.Verdict, r.Why, r.Commit, r.Latest, r.Note} {
		cells = append(cells, spreadsheet.TextCell(fmt.Sprintf("%.*s", longestCell, text)))
	}
	text := spreadsheet.CSV([][]string{cells})
	if t.size == 0 {
		text = t.head() + text
	}
	err := writeAt(t.file, t.size, text, t.size == 0)
	t.size += len(text)
	return err
}

func (t *csvTable) head() string {
	titles := spreadsheet.CSV([][]string{{"student", "exercise", "verdict", "why", "commit", "latest", "note"}})
	if t.byteOrderMark {
		return saved.Mark + titles
	}
	return titles
}

// junitSuite is a JUnit report, with a test case for each clone. Its first case replaces the file.
type junitSuite struct {
	file            string // "" means none
	tests, failures int
	casesSize       int
}

// junitHeadSize is the length of the report's first line. Spaces fill it up, so its counts can grow without moving the cases.
const junitHeadSize = 80

func (s *junitSuite) add(r result) error {
	if s.file == "" {
		return nil
	}
	var text strings.Builder
	encoder := xml.NewEncoder(&text)
	encoder.Indent("  ", "  ")
	if err := encoder.EncodeElement(r, xml.StartElement{Name: xml.Name{Local: "testcase"}}); err != nil {
		return err
	}
	testCase := "\n" + text.String()

	s.tests++
	if r.Why != "" {
		s.failures++
	}
	head := fmt.Sprintf(`<testsuite name="exercise %s" tests="%d" failures="%d">`, r.Exercise, s.tests, s.failures)
	if err := writeAt(s.file, 0, fmt.Sprintf("%-*s", junitHeadSize, head), s.tests == 1); err != nil {
		return err
	}
	err := writeAt(s.file, junitHeadSize+s.casesSize, testCase+"\n</testsuite>", false)
	s.casesSize += len(testCase)
	return err
}

// writeAt writes text into a file at offset. If isNew is set, it first creates the file, or empties it.
func writeAt(file string, offset int, text string, isNew bool) error {
	flags := os.O_WRONLY
	if isNew {
		flags |= os.O_CREATE | os.O_TRUNC
	}
	f, err := os.OpenFile(file, flags, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteAt([]byte(text), int64(offset))
	return errors.Join(err, f.Close())
}
