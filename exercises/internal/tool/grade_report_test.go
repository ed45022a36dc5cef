package tool

import (
	"context"
	"encoding/csv"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheJUnitSuiteHasANameAndCountsAndSurvivesAnInterruption(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	why := map[string]string{"bob": "--- FAIL: TestReplay"}
	judged := func(clone string) result {
		if clone == "carol" {
			interrupt()
		}
		return result{Clone: clone, Exercise: "4.2", Why: why[clone]}
	}
	file := filepath.Join(t.TempDir(), "marks.xml")
	require.EqualError(t, reports{junitFile: file}.report(ctx, []string{"ada", "bob", "carol"}, judged), "interrupted")
	require.Contains(t, contents(t, file), `<testsuite name="exercise 4.2" tests="2" failures="1">`)
}

func TestEachVerdictIsAddedToTheTableAtOnceAndOnlyOnce(t *testing.T) {
	file := filepath.Join(t.TempDir(), "marks.csv")
	require.NoError(t, os.WriteFile(file, []byte(strings.Repeat("an earlier class\n", 1000)), 0o644))

	verdicts, writes := 0, 0
	inspect := func() {
		text := contents(t, file)
		require.Len(t, readTable(t, text), 1+verdicts)
		writes += strings.Count(text, "fresh") // a verdict that is written again is fresh again
		require.NoError(t, os.WriteFile(file, []byte(strings.ReplaceAll(text, "fresh", "known")), 0o644))
	}
	judged := func(clone string) result {
		if verdicts > 0 {
			inspect()
		}
		verdicts++
		return result{Clone: clone, Exercise: "4.2", Verdict: "not yet", Why: "fresh"}
	}

	class := []string{"ada", "bob", "carol"}
	require.NoError(t, reports{csvFile: file}.report(t.Context(), class, judged))
	inspect()
	require.Equal(t, len(class), writes)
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

func TestAReportNeverReplacesABundle(t *testing.T) {
	require.ErrorContains(t, grade([]string{"1.1", "-junit", "ada.bundle", "bob.bundle"}), "must end in .xml")
	require.ErrorContains(t, grade([]string{"1.1", "-csv", "ada.bundle", "bob.bundle"}), "must end in .csv")
	require.ErrorContains(t, grade([]string{"1.1", "-bom", "ada.bundle"}), "-csv marks.csv")
}

func TestTheReasonForAVerdictHasEveryViolationAndNoPass(t *testing.T) {
	const violations = "  invariant violated\n    two leaders\n  one-owner: violation\n    two owners\n"
	found := reasons.FindAllString("    1.007s    n1 is killed\n  versions: pass\n"+violations, -1)
	require.Equal(t, violations, strings.Join(found, ""))
}
