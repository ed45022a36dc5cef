package tool

import (
	"context"
	"encoding/csv"
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheJUnitSuiteHasANameAndCounts(t *testing.T) {
	why := map[string]string{"bob": "--- FAIL: TestReplay"}
	judged := func(clone string) result { return result{Clone: clone, Exercise: "4.2", Why: why[clone]} }
	file := filepath.Join(t.TempDir(), "marks.xml")
	require.NoError(t, reports{junitFile: file}.report(t.Context(), []string{"ada", "bob"}, judged))
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Contains(t, string(text), `<testsuite name="exercise 4.2" tests="2" failures="1">`)
}

func TestEachVerdictIsWrittenOnceAndTheFilesAreCompleteAfterEach(t *testing.T) {
	to := reports{csvFile: filepath.Join(t.TempDir(), "marks.csv"), junitFile: filepath.Join(t.TempDir(), "marks.xml")}
	files := []string{to.csvFile, to.junitFile}
	for _, file := range files {
		require.NoError(t, os.WriteFile(file, []byte(strings.Repeat("an earlier class\n", 1000)), 0o644))
	}

	verdicts, writes := 0, 0
	inspect := func() {
		var suite struct {
			Tests    int      `xml:"tests,attr"`
			Failures int      `xml:"failures,attr"`
			Cases    []result `xml:"testcase"`
		}
		require.NoError(t, xml.Unmarshal([]byte(contents(t, to.junitFile)), &suite))
		require.Equal(t, []int{verdicts, verdicts, verdicts}, []int{suite.Tests, suite.Failures, len(suite.Cases)})
		require.Len(t, readTable(t, contents(t, to.csvFile)), 1+verdicts)
		for _, file := range files { // a verdict that is written again is fresh again
			text := contents(t, file)
			require.NotContains(t, text, "earlier class")
			writes += strings.Count(text, "fresh")
			require.NoError(t, os.WriteFile(file, []byte(strings.ReplaceAll(text, "fresh", "known")), 0o644))
		}
	}
	judged := func(clone string) result {
		if verdicts > 0 {
			inspect()
		}
		verdicts++
		return result{Clone: clone, Exercise: "hunt-4.23", Verdict: "not yet", Why: "fresh"}
	}

	var class []string
	for i := range 12 { // the counts gain a digit
		class = append(class, fmt.Sprint("Zoë ", i))
	}
	require.NoError(t, to.report(t.Context(), class, judged))
	inspect()
	require.Equal(t, len(files)*len(class), writes)
}

func readTable(t *testing.T, text string) [][]string {
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	require.NoError(t, err)
	return rows
}

func TestTheTableKeepsWhatAStudentWroteAsTextAndSurvivesAnInterruption(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	why := map[string]string{"=ada": "@SUM(1), \"so\"\n\xff", "Zoë": strings.Repeat("é", 2*longestCell)}
	judged := func(clone string) result {
		if clone == "carol" {
			interrupt()
		}
		return result{Clone: clone, Exercise: "4.2", Verdict: "not yet", Why: why[clone]}
	}
	file := filepath.Join(t.TempDir(), "marks.csv")
	require.EqualError(t, reports{csvFile: file}.report(ctx, []string{"=ada", "Zoë", "carol"}, judged), "interrupted")
	require.Equal(t, [][]string{
		{"student", "exercise", "verdict", "why", "commit", "latest", "note"},
		{"'=ada", "exercise 4.2", "not yet", "'@SUM(1), \"so\"\n\ufffd", "", "", ""},
		{"Zoë", "exercise 4.2", "not yet", strings.Repeat("é", longestCell), "", "", ""},
	}, readTable(t, contents(t, file)))
}

func TestTheTableNeverReplacesABundle(t *testing.T) {
	require.ErrorContains(t, grade([]string{"1.1", "-csv", "ada.bundle", "bob.bundle"}), "must end in .csv")
	require.ErrorContains(t, grade([]string{"1.1", "-bom", "ada.bundle"}), "-csv marks.csv")
}
