package grade

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func levels(n int) string { return fmt.Sprint("level ", n) }

// asked returns a test for each result, each on a level of its own.
func asked(results ...Result) (tests []Test) {
	for i, r := range results {
		name := fmt.Sprint("q", i+1)
		tests = append(tests, Test{Name: name, Level: i + 1, Asks: "Does it?", Result: r, Again: "try " + name})
	}
	return tests
}

func TestATestWithoutAnAnswerLowersThePointsPossible(t *testing.T) {
	for second, want := range map[Result]string{
		Pass:         "level 3, 3 of 3 points",
		Fail:         "level 1, 2 of 3 points",
		Skipped:      "level 1, 2 of 3 points",
		NotAsked:     "level 1, 2 of 3 points",
		Unchecked:    "level 1, 2 of 2 points, and 1 test undecided",
		Inconclusive: "level 1, 2 of 2 points, and 1 test undecided",
	} {
		s := Score("ada", asked(Pass, second, Pass), levels)
		assert.Equal(t, want, s.Verdict+", "+s.score(), second)
	}
}

func TestTheFirstFailureIsExplainedAndRepeated(t *testing.T) {
	tests := asked(Pass, Inconclusive, Fail, Fail)
	tests[2].Why = "a write\nwas lost"
	assert.Equal(t, `level 1         ada
    1 of 3 points, and 1 test undecided
    Up to level 2, every test got a ✓ except those marked ?, which are inconclusive.
    ? q2: Does it?
    ✗ q3: Does it?
       a write
       was lost
    After that: ✗ q4
    Rerun: try q3`, Score("ada", tests, levels).Text())
}

func TestAPointNeedsEverySeed(t *testing.T) {
	one := asked(Pass, Pass, Inconclusive, Fail, Pass)
	two := asked(Pass, Fail, Fail, Inconclusive, Inconclusive)
	assert.Equal(t, asked(Pass, Fail, Fail, Fail, Inconclusive), Worse(one, two))
}

func table(t *testing.T, sheets ...Sheet) [][]string {
	rows, err := csv.NewReader(strings.NewReader(CSV(sheets))).ReadAll()
	require.NoError(t, err)
	return rows
}

func TestACellIsEmptyIfItDoesNotCount(t *testing.T) {
	tests := asked(Pass, Fail, Skipped, Unchecked, Inconclusive)
	tests[0].Figures = []string{"syncs a write: 0.06"}
	rows := table(t, Score("ada", tests, levels), Unjudged("bob", tests, "no compiler", "try hello"))
	assert.Equal(t, "student verdict points possible q1 q2 q3 q4 q5 figures why again undecided", strings.Join(rows[0], " "))
	assert.Equal(t, "ada|level 1|1|3|1|0|0|||syncs a write: 0.06", strings.Join(rows[1][:10], "|"))
	assert.Equal(t, "2", rows[1][12])
	assert.Equal(t, "bob|not judged|||||||||no compiler|try hello|", strings.Join(rows[2], "|"))
}

func TestNamesAndMessagesStayTextInASpreadsheet(t *testing.T) {
	for _, text := range []string{"=1+1", "+1", "-1", "@A1", "\tx", "\rx", " =1", `=a,"b";=c`} {
		row := table(t, Unjudged(text, nil, text, text))[1]
		assert.Equal(t, []string{"'" + text, NotJudged, "", "", "", "'" + text, "'" + text, ""}, row)
	}
	assert.Equal(t, "Doe, J=1", table(t, Unjudged("Doe, J=1", nil, "", ""))[1][0])
}

func TestNamesAndMessagesStayTextInMarkdown(t *testing.T) {
	tests := asked(Fail)
	tests[0].Asks, tests[0].Why = "a | b?", "```\n# <b>"
	page := Markdown([]Sheet{Score("<i>\n*ada*", tests, levels)})
	assert.Equal(t, "### \\<i\\> \\*ada\\*: level 0, 0 of 1 points\n\n"+
		"| test | result | asks |\n|---|---|---|\n| q1 | ✗ fail | a \\| b? |\n\n"+
		"    ✗ q1: a | b?\n       ```\n       # <b>\n    \n    try q1\n\n", page)
}

func TestAStoreThatWasNotJudgedToTheEndGetsAnotherTurn(t *testing.T) {
	for verdict, kept := range map[string]bool{"level 0": true, NotJudged: false, TooSlow: false} {
		l, folder := Checkpoint{dir: t.TempDir()}, t.TempDir()
		judge := func() (Sheet, error) { return Sheet{Verdict: verdict}, nil }
		_, _, err := l.Judge(folder, judge)
		require.NoError(t, err)
		_, resumed, err := l.Judge(folder, judge)
		require.NoError(t, err)
		assert.Equal(t, kept, resumed, verdict)
	}
}

func TestTheJUnitReportHasACaseForEachStore(t *testing.T) {
	assert.Equal(t, `<testsuite name="your own store" tests="2" failures="1">
  <testcase name="ada" classname="your own store" status="level 1"></testcase>
  <testcase name="b&amp;b" classname="your own store" status="level 0">
    <failure>✗ q1: Does it?</failure>
  </testcase>
</testsuite>`, JUnit([]Sheet{Score("ada", asked(Pass), levels), Score("b&b", asked(Fail), levels)}))
}

func TestASheetIsUsedAgainOnlyIfNothingHasChanged(t *testing.T) {
	write := func(name, text string) func() {
		return func() { require.NoError(t, os.WriteFile(name, []byte(text), 0o644)) }
	}
	var settings []string
	open := func() Checkpoint {
		l, err := OpenCheckpoint("checkpoint", "program", []string{"sh", "../start.sh"}, settings, func(name string) bool { return filepath.Ext(name) == ".py" })
		require.NoError(t, err)
		return l
	}
	nothing := func() {}
	for name, c := range map[string]struct {
		during, after func()
		resumed       bool
	}{
		"nothing":                    {nothing, nothing, true},
		"the store builds itself":    {write("ada/store.o", "x"), nothing, true},
		"a source":                   {nothing, write("ada/store.py", "2"), false},
		"a new file":                 {nothing, write("ada/data", "x"), false},
		"a file is gone":             {nothing, func() { require.NoError(t, os.Remove("ada/store.py")) }, false},
		"permissions":                {nothing, func() { require.NoError(t, os.Chmod("ada/store.py", 0o755)) }, false},
		"a source, while judging":    {write("ada/store.py", "2"), nothing, false},
		"a new source, meanwhile":    {write("ada/more.py", "2"), nothing, false},
		"the script outside":         {nothing, write("start.sh", "2"), false},
		"the program":                {nothing, write("program", "2"), false},
		"the flags":                  {nothing, func() { settings = []string{"-stage", "2"} }, false},
		"the run was complete":       {nothing, func() { open().Forget([]string{"ada"}) }, false},
		"the sheet was half written": {nothing, func() { write(open().fileOf("ada"), `{"Files":`)() }, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			settings = nil
			require.NoError(t, os.Mkdir("ada", 0o755))
			for _, file := range []string{"program", "start.sh", "ada/store.py"} {
				write(file, "1")()
			}
			_, _, err := open().Judge("ada", func() (Sheet, error) {
				c.during()
				return Sheet{Verdict: "old"}, nil
			})
			require.NoError(t, err)
			c.after()
			s, resumed, err := open().Judge("ada", func() (Sheet, error) { return Sheet{Verdict: "new"}, nil })
			require.NoError(t, err)
			assert.Equal(t, c.resumed, resumed)
			assert.Equal(t, c.resumed, s.Verdict == "old")
		})
	}
}

func TestALinkToAFolderKeepsASheetOnlyIfItsFilesAreSeen(t *testing.T) {
	for target, kept := range map[string]bool{"lib": true, ".": true, "../shared": false, ".build": false} {
		t.Run(target, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for _, folder := range []string{"ada/lib", "ada/.build", "shared"} {
				require.NoError(t, os.MkdirAll(folder, 0o755))
			}
			require.NoError(t, os.Symlink(target, "ada/lib64"))
			isResumed := func() bool {
				_, resumed, err := Checkpoint{dir: "checkpoint"}.Judge("ada", func() (Sheet, error) { return Sheet{}, nil })
				require.NoError(t, err)
				return resumed
			}
			require.False(t, isResumed())
			assert.Equal(t, kept, isResumed())
			require.NoError(t, os.WriteFile("ada/lib64/new.py", nil, 0o644))
			assert.False(t, isResumed())
		})
	}
}

func TestAStoreThatFailsBeforeItsTimeRunsOutKeepsItsLevel(t *testing.T) {
	assert.Equal(t, "level 1", Score("ada", asked(Pass, Fail, NotAsked), levels).Stopped("late").Verdict)
	assert.Equal(t, TooSlow, Score("ada", asked(Pass, NotAsked, Fail), levels).Stopped("late").Verdict)
	assert.Equal(t, TooSlow, Score("ada", asked(Pass, Pass, NotAsked), levels).Stopped("late").Verdict)
}
