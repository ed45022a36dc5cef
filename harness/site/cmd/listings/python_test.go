package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/course/pythonstage"
	"zeyrho/harness/util/testdir"
)

func pythonStage(t *testing.T, stage string) map[string]string {
	t.Helper()
	files, err := pythonstage.Files(os.DirFS("../../../.."), stage)
	require.NoError(t, err)
	return files
}

func TestAPageShowsEveryChangeOfItsPythonStageOnce(t *testing.T) {
	for n := 1; n <= 8; n++ {
		var want, shown []string
		before, after := pythonStage(t, fmt.Sprint(n-1)), pythonStage(t, fmt.Sprint(n))
		for file := range before {
			require.Contains(t, after, file, "a page cannot show that a file goes")
		}
		for file := range after {
			for _, c := range changesBetween(before[file], after[file]) {
				want = append(want, fmt.Sprintf("%02d %s %s", n, file, c.name))
			}
		}

		_, _, name := numbered(t, n)
		for _, b := range readPage(t, name).blocks {
			if !b.is("python") {
				continue
			}
			changes, err := pythonChanges("../../../..", b.directive.arg)
			require.NoError(t, err)
			stageAndFile := strings.Join(strings.Fields(b.directive.arg)[:2], " ")
			for _, c := range changes {
				shown = append(shown, stageAndFile+" "+c.name)
			}
		}
		require.NotEmpty(t, want)
		assert.ElementsMatch(t, want, shown, "%s must name each of these in one python directive", name)
	}
}

func TestDefinitionsHoldEveryLineOfTheirFile(t *testing.T) {
	isBlank := func(line string) bool { return line == "" }
	for n := range 9 {
		for file, text := range pythonStage(t, fmt.Sprint(n)) {
			var lines []string
			for _, d := range definitionsIn(text) {
				lines = append(lines, d.lines...)
			}
			assert.Equal(t, slices.DeleteFunc(strings.Split(text, "\n"), isBlank), slices.DeleteFunc(lines, isBlank), file)
		}
	}
}

func TestAPythonBlockIsCheckedAndRefreshed(t *testing.T) {
	sources := []string{
		"solutions/from-scratch/python/main.py", "given\n",
		"solutions/from-scratch/python/server.py", "given\n",
		"solutions/from-scratch/python/start.sh", "given\n",
		"solutions/from-scratch/01/python/start.py", "import a\n\ndef gone():\n    pass\n\ndef start():\n    one\n    two\n",
		"solutions/from-scratch/02/python/start.py", "import a\n\ndef start():\n    one\n    three\n\n@cache\ndef new():\n    pass\n",
	}
	page := func(arg, language, body string) string {
		return "<!-- python: " + arg + " -->\n´´´" + language + "\n" + body + "´´´\n"
	}
	for _, c := range []struct{ arg, language, want string }{
		{"02 start.py", "diff", "@@ start @@\n     one\n-    two\n+    three\n@@ new @@\n+@cache\n+def new():\n+    pass\n@@ gone @@\n-def gone():\n-    pass\n"},
		{"02 start.py new", "python", "@cache\ndef new():\n    pass\n"},
	} {
		stale := page(c.arg, c.language, "")
		checked, _ := checkSmallTo(t, quotesDepth, false, stale, sources...)
		assert.Len(t, checked.findings, 1)
		_, after := checkSmall(t, true, stale, sources...)
		assert.Equal(t, page(c.arg, c.language, c.want), after)
	}
	for arg, complaint := range map[string]string{
		"09 start.py":       "want a stage from 01 to 08",
		"02":                "and a file",
		"02 server.py":      "does not change server.py",
		"02 start.py top":   "does not change top in start.py",
		"02 start.py start": "needs a block of diff",
	} {
		checked, _ := checkSmall(t, false, page(arg, "python", ""), sources...)
		require.Len(t, checked.findings, 1)
		assert.Contains(t, checked.findings[0], complaint)
	}
}

func TestScratchGivesEachPythonStage(t *testing.T) {
	for _, from := range append(strings.Fields("0 1 2 3 04 5 6 7 8"), course.Parts()...) {
		mine := filepath.Join(t.TempDir(), "my store")
		makeSucceeds(t, "scratch", "IN=python", "FROM="+from, "MINE="+mine)
		assert.Equal(t, pythonStage(t, from), testdir.Files(t, mine), from)
	}
}

func TestScratchInPythonOverwritesNothingAndJoinsNoOtherStore(t *testing.T) {
	for _, name := range []string{"store.py", "start.sh", "main.go"} {
		mine := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(mine, name), []byte("mine"), 0o644))
		said := makeFails(t, "scratch", "IN=python", "FROM=4", "MINE="+mine)
		assert.Contains(t, said, "make scratch IN=python FROM=4 MINE=../another")
		assert.Equal(t, map[string]string{name: "mine"}, testdir.Files(t, mine))
	}
}

func TestScratchPutsNoGoIntoAPythonStore(t *testing.T) {
	mine := t.TempDir()
	makeSucceeds(t, "scratch", "IN=python", "MINE="+mine)
	makeFails(t, "scratch", "FROM=4", "MINE="+mine)
	assert.Equal(t, pythonStage(t, "0"), testdir.Files(t, mine))
}
