package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/judge/course"
	"zeyrho/harness/internal/judge/pythonstage"
	"zeyrho/harness/internal/sys/testdir"
)

func pythonStage(t *testing.T, stage string) map[string]string {
	t.Helper()
	files, err := pythonstage.Files(os.DirFS("../.."), stage)
	require.NoError(t, err)
	return files
}

func TestThePythonDiffsOnThePagesLeadFromTheStarterToStage08(t *testing.T) {
	if _, err := exec.LookPath("patch"); err != nil {
		t.Skip("needs patch")
	}
	mine := t.TempDir()
	makeSucceeds(t, "scratch", "IN=python", "MINE="+mine)
	for n := 1; n <= 8; n++ {
		names, err := filepath.Glob(fmt.Sprintf("../../docs/from-scratch/%02d-*.md", n))
		require.NoError(t, err)
		require.Len(t, names, 1)
		p := readPage(t, strings.TrimPrefix(names[0], "../../"))
		i := slices.IndexFunc(p.blocks, func(b block) bool { return b.is("python") })
		require.GreaterOrEqual(t, i, 0, "%s must offer its stage in Python", p.path)

		cmd := exec.CommandContext(t.Context(), "patch", "-p1", "-d", mine)
		cmd.Stdin = strings.NewReader(strings.Join(p.blocks[i].body, "\n") + "\n")
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s: %s", p.path, out)
		require.Equal(t, pythonStage(t, fmt.Sprint(n)), testdir.Files(t, mine), p.path)
	}
}

func TestAPythonDiffIsCheckedAndRefreshed(t *testing.T) {
	sources := []string{
		"solutions/from-scratch/python/main.py", "given\n",
		"solutions/from-scratch/python/server.py", "given\n",
		"solutions/from-scratch/python/start.sh", "given\n",
		"solutions/from-scratch/01/python/start.py", "one\n\n\nend\n",
		"solutions/from-scratch/02/python/start.py", "two\n\n\nend\n",
		"solutions/from-scratch/02/python/node.py", "new\n",
	}
	const stale = "<!-- python: 02 -->\n´´´diff\n´´´\n"
	c, _ := checkSmallTo(t, quotesDepth, false, stale, sources...)
	assert.Len(t, c.findings, 1)

	_, after := checkSmall(t, true, stale, sources...)
	assert.Contains(t, after, "diff\n--- /dev/null\n+++ b/node.py\n@@ -0,0 +1 @@\n+new\n--- a/start.py\n+++ b/start.py\n@@ -1,4 +1,4 @@\n-one\n+two\n\n\n end\n")

	c, _ = checkSmall(t, false, "<!-- python: 09 -->\n´´´diff\n´´´\n", sources...)
	require.Len(t, c.findings, 1)
	assert.Contains(t, c.findings[0], "want a stage from 01 to 08")
}

// The download takes its files from package pythonstage, so this also shows that both give the same.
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
