package layout_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

// goWithoutRace runs the real go, but turns -race into a variable, which needs no C compiler.
const goWithoutRace = `#!/bin/sh
for arg; do
	shift
	if [ "$arg" = -race ]; then export RACE=1; else set -- "$@" "$arg"; fi
done
exec "$REAL_GO" "$@"
`

// testThatFailsWith returns the source of a test that fails if a variable is set.
func testThatFailsWith(variable string) string {
	return `package p

import (
	"os"
	"testing"
)

func Test(t *testing.T) {
	if os.Getenv("` + variable + `") != "" {
		t.Fail()
	}
}
`
}

// firstThatPrints stands in for the program that runs make step-N.
const firstThatPrints = `package main

import "os"

func main() { println("step", os.Args[1], "SEEDS="+os.Getenv("SEEDS"), "NOCACHE="+os.Getenv("NOCACHE")) }
`

const firstProgram = "harness/lab/cmd/first/main.go"

// tinyCourse writes a module with two steps, a harness that only prints, and some changed files.
func tinyCourse(t *testing.T, changed map[string]string) (dir string) {
	t.Helper()
	files := map[string]string{
		"bin/go":                     goWithoutRace,
		"go.mod":                     "module zeyrho\n\ngo 1.27\n",
		firstProgram:                 firstThatPrints,
		"steps/01-map/main.go":       "package main\n\nfunc main() {}\n",
		"steps/01-map/p/p.go":        "package p\n",
		"steps/01-map/p/p_test.go":   testThatFailsWith("GOGC"), // which is meant for the compiler alone
		"steps/02-locks/p/p.go":      "package p\n",
		"steps/02-locks/p/p_test.go": testThatFailsWith("GOMEMLIMIT"), // so is this
	}
	maps.Copy(files, changed)
	dir = t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(dir, "harness/scripts"), os.DirFS("../../scripts")))
	files["Makefile"] = testdir.Text(t, filepath.Join(root, "Makefile"))
	for name, text := range files {
		file := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(text), 0o755))
	}
	return dir
}

// typeInCourse types a line in a tiny course.
func typeInCourse(t *testing.T, dir, line string) (said string, status int) {
	t.Helper()
	realGo, err := exec.LookPath("go")
	require.NoError(t, err)
	path := filepath.Join(dir, "bin") + ":" + os.Getenv("PATH")
	const newcomer = "unset GOGC GOMEMLIMIT SLOW FULL STRICT NOCACHE MAKEFLAGS MAKELEVEL; "
	return runIn(t, dir, "env", "REAL_GO="+realGo, "PATH="+path, "sh", "-c", newcomer+line)
}

func TestAStepWhoseFirstProgramDoesNotCompileEndsWithAFAILLine(t *testing.T) {
	dir := tinyCourse(t, map[string]string{firstProgram: "package main\n\nfunc main() { oops }\n"})
	said, status := typeInCourse(t, dir, "make step-1")
	assert.NotZero(t, status, said)
	assert.Regexp(t, `undefined: oops\n\n.*make doctor.*\nFAIL: cannot build .*\nmake: .*\n$`, said)
}

// flaws are what only a linter or the race detector finds.
var flaws = map[string]string{
	"steps/01-map/p/p.go":        "package  p\n\nfunc f(x int) { x = x }\n",
	"steps/01-map/p/p_test.go":   testThatFailsWith("RACE"),
	"steps/02-locks/p/p_test.go": testThatFailsWith("RACE"),
}

func TestTheJobsOfCIFindWhatAStepLeavesOut(t *testing.T) {
	said, status := typeInCourse(t, tinyCourse(t, flaws), "make check PARTS='lint race'")
	assert.NotZero(t, status, said)
	_, named, _ := strings.Cut(said, "the details are above:")
	assert.Subset(t, strings.Split(named, "\n"), []string{"  gofmt", "  vet", "  Test in steps/01-map/p, under the race detector"}, said)
}

func TestOnlyAStrictRunFailsForASkip(t *testing.T) {
	const skips = `package p

import "testing"

func TestListed(t *testing.T) { t.Skip("needs strace") }
func TestBusy(t *testing.T)   { t.Skip("the machine is busy") }
`
	dir := tinyCourse(t, map[string]string{"steps/01-map/p/skip_test.go": skips})
	said, status := typeInCourse(t, dir, "make test")
	assert.Zero(t, status, said)
	assert.NotContains(t, said, "skip")

	for _, pkg := range []string{"selftest/cmd/skips", "util/testlog", "util/plain", "util/slicesx"} { // the program and its imports
		require.NoError(t, os.CopyFS(filepath.Join(dir, "harness", pkg), os.DirFS(filepath.Join(root, "harness", pkg))))
	}
	said, status = typeInCourse(t, dir, "rm -f harness/selftest/cmd/skips/*_test.go harness/util/*/*_test.go; make test STRICT=1")
	assert.NotZero(t, status, said)
	assert.Contains(t, said, "    skipped TestListed: needs strace\n")
	assert.Contains(t, said, "above:\n  TestBusy in steps/01-map/p\n")
}

func TestNoResultIsCached(t *testing.T) {
	const startsAProgram = `package p

import (
	"os/exec"
	"testing"
)

func Test(t *testing.T) {
	if exec.Command("sh", "../../../program.sh").Run() != nil {
		t.Fail()
	}
}
`
	dir := tinyCourse(t, map[string]string{"steps/01-map/p/p_test.go": startsAProgram, "program.sh": "exit 0"})
	said, status := typeInCourse(t, dir, "make test")
	assert.Zero(t, status, said)

	said, status = typeInCourse(t, dir, "echo exit 1 >program.sh; make test")
	assert.NotZero(t, status, said)
	assert.Contains(t, said, "above:\n  Test in steps/01-map/p\n")
}

func TestAStepIgnoresNoSettingInSilence(t *testing.T) {
	dir := tinyCourse(t, nil)
	for line, want := range map[string]string{
		"make step-1 SEEDS=20 NOCACHE=1": "step 1 SEEDS=20 NOCACHE=1\n",
		"make step-1 ONLY=kill":          "make step-1 ignores ONLY",
	} {
		said, status := typeInCourse(t, dir, line)
		assert.Zero(t, status, said)
		assert.Contains(t, said, want)
	}
}

func TestAStepThatATestOfCIRunsUsesNoCache(t *testing.T) {
	said, _ := typeInCourse(t, tinyCourse(t, nil), "STRICT=1; . harness/scripts/gotest.sh; make step-1")
	assert.Contains(t, said, "NOCACHE=1")
}

func TestACacheFolderThatCannotBeMadeNamesTheVariableThatMovesIt(t *testing.T) {
	// Not even root can make a folder below a file.
	said, status := typeInCourse(t, tinyCourse(t, nil), "GOCACHE=$PWD/go.mod/cache make step-1")
	assert.NotZero(t, status, said)
	assert.Regexp(t, `cannot write .*go.mod/cache.* set GOCACHE`, said)
}

func TestALongBuildShowsProgressInAPipe(t *testing.T) {
	// The command stands for a build. It ends once the clock has said something.
	const script = `. harness/scripts/clock.sh; narrate_after=1; mkfifo heard
		clock building: cat heard 2>&1 | { head -n 1; : >heard; cat >/dev/null; }`
	said, status := typeInCourse(t, tinyCourse(t, nil), script)
	assert.Zero(t, status, said)
	assert.Equal(t, "… building: 1 s\n", said)
}

func TestTheClockStopsAfterACommandThatEndsAtOnce(t *testing.T) {
	// A clock that has missed its signal speaks after 30 s, and that ends the script.
	const script = `. harness/scripts/clock.sh; narrate_after=30; echo() { kill -KILL $$; }
		trap 'exit 143' TERM
		for i in $(seq 100); do clock building: true; done`
	said, status := runIn(t, root, "sh", "-c", script)
	assert.Zero(t, status, said)
}
