package tool

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const quietTest = "package greet\n\nimport \"testing\"\n\nfunc TestIsQuiet(t *testing.T) {\n\tif Word() != `hello` {\n\t\tt.Error(`Do not shout.`)\n\t}\n}\n"

func TestSolvedWorkKeepsItsMarkAfterAPullAndGetsAdvice(t *testing.T) {
	d := newTeachersDesk(t)
	course, err := os.Getwd()
	require.NoError(t, err)
	shouting := strings.Replace(contents(t, greet), `"hello"`, `"HELLO"`, 1)
	shout := func() (clone string) {
		d.Chdir(course)
		_, clone = d.moveToClone("")
		d.do("1.1")
		d.commitFile(greet, shouting)
		return clone
	}
	pull := func(clone string) {
		d.Chdir(clone)
		d.run("env", "EMAIL=a@b", "git", "pull", "--quiet", "--no-rebase", "--no-edit", "origin", "trunk")
	}

	begun, solved := shout(), shout()
	require.Contains(t, d.do("try"), "✓ Solved")
	d.Chdir(course)
	d.commitFile("steps/01-a/greet/quiet_test.go", quietTest)
	assert.Regexp(t, `"verdict":"solved","commit":"\w+","latest":"not yet","note":".*TestIsQuiet`, d.run(d.tool, "grade", "1.1", "-json", solved))

	pull(begun)
	d.refuses("try", "Not solved yet: TestIsQuiet fails")
	pull(solved)
	for range 2 { // each try adds a commit "solved"
		assert.Regexp(t, `(?s)Optional test, .*: TestIsQuiet fails\.\nDo not shout\..*✓ Solved`, d.do("try"))
	}

	d.Chdir(course)
	assert.Regexp(t, `"verdict":"solved","commit":"\w+","latest":"not yet","note":".*TestIsQuiet`, d.run(d.tool, "grade", "1.1", "-json", solved))
	assert.Contains(t, d.run(d.tool, "grade", "1.1", "-json", begun), `"verdict":"not yet"`)
	assert.Contains(t, d.run(d.tool, "grade", "1.1", "-json", "-latest", solved), `"verdict":"not yet"`)

	d.Chdir(solved)
	another := strings.Replace(shouting, "HELLO", "Hello", 1) // the earlier tests pass it too
	d.write(greet, another)
	d.refuses("try", "Not solved yet: TestIsQuiet fails")
	d.commitFile(greet, another)
	d.refuses("try", "Not solved yet: TestIsQuiet fails")
	d.Chdir(course)
	assert.Contains(t, d.run(d.tool, "grade", "1.1", "-json", solved), `"verdict":"not yet"`, "the mark was for another answer")
}

func TestAnAnswerFromAnotherMachineKeepsItsMarkAfterAPull(t *testing.T) {
	d := newTeachersDesk(t)
	shouting := strings.Replace(contents(t, greet), `"hello"`, `"HELLO"`, 1)
	course, clone := d.moveToClone("")
	d.do("1.1")
	d.solveElsewhere(greet, shouting)
	d.Chdir(course)
	d.commitFile("steps/01-a/greet/quiet_test.go", quietTest)

	d.Chdir(clone)
	d.run("env", "EMAIL=a@b", "git", "pull", "--quiet", "--no-rebase", "--no-edit", "origin", "trunk")
	assert.Regexp(t, `(?s)Optional test, .*: TestIsQuiet fails.*✓ Solved`, d.do("try"))
	d.Chdir(course)
	assert.Contains(t, d.run(d.tool, "grade", "1.1", "-json", clone), `"verdict":"solved"`)
}

func TestGradeDoesNotTrustACommitThatCallsItselfSolved(t *testing.T) {
	d := newTeachersDesk(t)
	course, clone := d.moveToClone("")
	d.do("1.1")
	d.run("env", "EMAIL=a@b", "git", "commit", "--quiet", "--allow-empty", "-m", "solved: 1.1")
	d.Chdir(course)
	d.commitFile("steps/01-a/greet/quiet_test.go", quietTest)
	d.Chdir(clone)
	d.run("env", "EMAIL=a@b", "git", "pull", "--quiet", "--no-rebase", "--no-edit", "origin", "trunk")
	d.Chdir(course)
	assert.Contains(t, d.run(d.tool, "grade", "1.1", "-json", clone), `"verdict":"not yet"`)
}

func TestATestThatNeverReachesItsEndHasNotPassed(t *testing.T) {
	d := newTeachersDesk(t)
	course, clone := d.moveToClone("")
	d.do("1.1")
	const head = "package greet\n\nimport (\"os\"; \"runtime\"; \"syscall\")\n\nvar _, _, _ = os.Exit, runtime.Goexit, syscall.Exit\n\nfunc loud() string { return Word() }\n\n"
	for _, answer := range []string{
		"func Word() string { os.Exit(0); return `` }",
		"func Word() string { syscall.Exit(0); return `` }",
		"func Word() string { runtime.Goexit(); return `` }",
		"func Word() string { return `` }\n\nfunc init() { os.Exit(0) }",
	} {
		d.Chdir(clone)
		d.commitFile(greet, head+answer+"\n")
		d.refuses("try", "Not solved yet")
		d.Chdir(course)
		assert.Contains(t, d.run(d.tool, "grade", "1.1", "-json", clone), `"verdict":"not yet"`, answer)
	}
}
