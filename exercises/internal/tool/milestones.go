package tool

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"zeyrho/harness/exercise"
)

var errBuild = errors.New("not yet: it does not compile")

// testProgram returns the path of the exercise's test binary. Each verb has its own, since make
// watch and make try may run at the same time.
func testProgram() string {
	path, _ := filepath.Abs(".build/" + os.Args[1] + ".test")
	return path
}

// failure is the error of a test that fails.
type failure struct {
	test    string // the test's full name; empty if unknown
	output  string
	verdict string
}

func (f failure) Error() string { return f.output + "\n" + f.verdict }

// climb builds the package's tests and runs the milestones' tests, easiest first, up to the first
// failure. It returns how many passed; had is the best count so far.
func climb(root string, e exercise.Exercise, had int) (passed int, err error) {
	// If somebody has removed all tests, they all pass; changedTests notices that later.
	if _, err = sh(`rm -f "$2"; cd "$1"; go test -c -vet=off -ldflags "-s -w" -o "$2" .; test -x "$2" || install /dev/null "$2"`, root+"/"+e.Package, testProgram()); err != nil {
		return 0, fmt.Errorf("%w\n\n%w", err, errBuild)
	}
	for i, m := range e.Climb {
		for _, name := range m.Tests {
			standing := fmt.Sprintf("%d of %d. Milestone %d of %d: %s.\n", passed, strings.Count(e.Tests, "|")+1, i+1, len(e.Climb), m.Title)
			if passed < had {
				standing += fmt.Sprintf("You had %d: your latest change broke this test.\n", had)
			}
			if err := test(root, e, 5, standing, "run", exercise.Pattern(name)); err != nil {
				return passed, err
			}
			passed++
		}
	}
	return passed, nil
}

var (
	failed = regexp.MustCompile(`(?m)^ *--- FAIL: (\S+)`)
	hung   = regexp.MustCompile(`running tests:\s+(\S+)`)
	inTest = regexp.MustCompile(`(?m)^\S+?\.((?:Test|Example)\w*)[.(]`) // a line of a stack
)

// firstFailure returns the first test that the output of a failed run blames, if any, and what it did.
func firstFailure(output string) (name, why string) {
	for _, m := range failed.FindAllStringSubmatch(output, -1) {
		if name == "" || strings.HasPrefix(m[1], name+"/") {
			name = m[1]
		}
	}
	if name != "" {
		return name, name + " fails"
	}
	if m := hung.FindStringSubmatch(output); m != nil {
		return m[1], m[1] + " never ends. Is there an endless loop or wait?"
	}
	return "", "no test finishes. Is there an endless loop?"
}

// unfinished returns a test that was under way when these stacks were taken, or "".
func unfinished(stacks string) string {
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		m := inTest.FindStringSubmatch(stack)
		if m != nil && m[1] != "TestMain" && !strings.Contains(stack, "testing.(*T).Parallel") {
			return m[1]
		}
	}
	return ""
}

// test runs the built tests that match pattern or, if choose is "skip", all the others. They get
// their own process, where an endless loop or a panic hurts nobody else, and at most the given
// seconds of CPU time.
func test(root string, e exercise.Exercise, seconds int, standing, choose, pattern string) error {
	cmd := exec.Command("sh", "-c", `GOGC=${GOGC:-400} exec "$@"`, "sh", testProgram(), "-test.failfast", "-test.timeout=2m", "-test."+choose, pattern)
	cmd.Dir = filepath.Join(root, e.Package)
	output, hang, err := exercise.RunTests(cmd, time.Duration(seconds)*time.Second)
	if err == nil {
		return nil
	}
	output, stacks, _ := strings.Cut(strings.TrimSpace(cmp.Or(output, err.Error())), "SIGQUIT: ")
	name, why := firstFailure(output)
	if name == "" && hang != "" {
		name = unfinished(stacks)
		why = cmp.Or(name, "a test") + " never ends: it " + hang
	}
	if name != "" {
		choose, pattern = "run", strings.TrimSuffix(exercise.Pattern(name), "$")+"$"
	}
	verdict := fmt.Sprintf("%snot yet: %s\nAgain:  go test ./%s -%s '%s'", standing, why, e.Package, choose, pattern)
	return failure{name, strings.TrimSuffix(output, "FAIL"), verdict}
}
