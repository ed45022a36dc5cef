package tool

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/util/testlog"
)

// How much processor time one test may take before it counts as an endless loop. Time that it spends waiting for a
// processor does not count, so a busy machine changes nothing.
const (
	ownLimit  = 5 * time.Second  // for a test that the exercise names
	restLimit = 20 * time.Second // for the package's other tests, some of which are larger
)

// notSolved begins the verdict on work that fails.
const notSolved = "✗ Not solved yet: "

var errBuild = errors.New(notSolved + "the code does not compile")

var errMachine = errors.New("? Inconclusive: Go cannot build on this machine")

var errEndedEarly = errors.New("the test binary exited before its tests had finished")

// reachedTheEnd reports whether a test program has given its verdict. An answer that exits may leave the status 0 too.
func reachedTheEnd(output string) bool { return strings.Contains(output, "PASS\n") }

// machineTrouble matches what the go command says if a build fails whatever the code is.
var machineTrouble = regexp.MustCompile(`no space left on device|dis[ck] quota exceeded|read-only file system|permission denied|cannot allocate memory|signal: killed|dial tcp`)

// buildFailure returns the error for a build that has failed with err. It wraps errBuild or errMachine, whichever is to blame.
func buildFailure(err error) error {
	if trouble := machineTrouble.FindString(err.Error()); trouble != "" {
		return fmt.Errorf("%w\n\n%w (%s), so your code was not tested", err, errMachine, trouble)
	}
	return fmt.Errorf("%w\n\n%w", err, errBuild)
}

// failure is the error of a test that fails.
type failure struct {
	test       string // the test's full name; empty if unknown
	output     string // what went wrong, in a few sentences
	standing   string // how far the work has got, in whole lines
	why        string // such as "TestWord fails"
	again      string // the command that repeats the test
	isCutShort bool   // the test crashed or never ended
}

func (f failure) Error() string {
	return fmt.Sprintf("%s\n%s%s%s\nTo rerun:  %s", f.output, f.standing, notSolved, f.why, f.again)
}

// tests runs the exercise's tests, and returns the first failure. If withRest is set, the rest of its
// package's tests follow, except for advice.
func tests(e exercise.Exercise, withRest bool) error {
	had, _ := strconv.Atoi(recall(e, "passed"))
	passed, err := climb(".", e, had)
	remember(e, "passed", max(had, passed)) // the best result so far
	if !errors.Is(err, errBuild) && !errors.Is(err, errMachine) {
		remember(e, "latest", passed)
	}

	standing := fmt.Sprintf("All %d milestone tests pass, but another test in the package fails.\n", passed)
	if err == nil && e.Climb == nil {
		passed, err = ownTests(e)
		standing = fmt.Sprintf("The exercise's %d tests pass, but another test in the package fails.\n", passed)
	}
	if err == nil && withRest {
		skip := strings.Trim(cmp.Or(e.Tests, ".")+"|"+e.Advice, "|")
		err = untilFailure(e, ".", skip, standing)
	}

	f, _ := errors.AsType[failure](err)
	remember(e, "failed", f.test)
	return err
}

// ownTests runs the tests of a short exercise, in the order of its page, and counts those that pass.
func ownTests(e exercise.Exercise) (passed int, err error) {
	patterns, err := listTests(e, cmp.Or(e.Tests, "."))
	if err != nil {
		return 0, err
	}
	var first *failure
	total, isComplete := 0, true
	for _, pattern := range patterns {
		r := runTest(".", e, ownLimit, pattern, e.Advice)
		passed += r.passed
		total += r.passed + r.failed
		first = cmp.Or(first, r.wrong)
		if r.wrong != nil && r.wrong.isCutShort { // the others would most likely end in the same way
			isComplete = false
			break
		}
	}
	if first == nil {
		return passed, nil
	}

	first.standing = fmt.Sprintf("%d of %d tests pass.\n", passed, total)
	if !isComplete {
		first.standing = fmt.Sprintf("Tests passed so far: %d. The rest were not run.\n", passed)
	}
	return passed, *first
}

// untilFailure runs the tests that match pattern and not skip, up to the first that fails.
func untilFailure(e exercise.Exercise, pattern, skip, standing string) error {
	patterns, err := listTests(e, pattern)
	for _, pattern := range patterns {
		if wrong := runTest(".", e, restLimit, pattern, skip).wrong; wrong != nil {
			wrong.standing = standing
			return *wrong
		}
	}
	return err
}

// advice returns whole lines about the first test that fails although it does not count, or "".
func advice(e exercise.Exercise) string {
	if e.Advice == "" {
		return ""
	}
	milestones := ""
	if e.Climb != nil {
		milestones = e.WithExtra().Tests
	}
	f, fails := errors.AsType[failure](untilFailure(e, e.Advice, milestones, ""))
	if !fails {
		return ""
	}
	if e.Climb != nil || strings.HasPrefix(f.test, "TestConversations") { // another design differs from ours in many lines
		f.output = "Your code behaves differently from ours there, but may still be correct.\n"
	}
	return fmt.Sprintf("Optional test, not needed to solve the exercise: %s.\n%sTo rerun:  %s\n\n", f.why, f.output, f.again)
}

// testProgram returns the path of the exercise's test binary. Each verb has its own, since make
// watch and make try may run at the same time.
func testProgram() string {
	path, _ := filepath.Abs(".build/" + os.Args[1] + ".test")
	return path
}

// listTests returns a pattern for each built test that pattern selects, in the order of pattern's alternatives.
func listTests(e exercise.Exercise, pattern string) (patterns []string, err error) {
	names, err := sh(`cd "$1"; "$2" -test.list .`, e.Package, testProgram())
	if program, _ := os.Stat(testProgram()); err == nil && names == "" && program.Size() > 0 { // see climb for the empty one
		// Either the tests were deleted, which changedTests notices later, or the program exits before it lists them.
		if verdict, _ := sh(`cd "$1"; "$2"`, e.Package, testProgram()); !reachedTheEnd(verdict + "\n") {
			err = errEndedEarly
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%w\n\n%sthe tests cannot start", err, notSolved)
	}
	for alternative := range strings.SplitSeq(pattern, "|") {
		top, subtests, _ := strings.Cut(alternative, "/")
		selects, err := regexp.Compile(top)
		if err != nil {
			return nil, fmt.Errorf("invalid test pattern in the README of exercise %s: %w", e.ID, err)
		}
		for _, name := range lines(names) {
			one := strings.TrimSuffix("^"+name+"$/"+subtests, "/")
			if selects.MatchString(name) && !strings.HasPrefix(name, "Benchmark") && !slices.Contains(patterns, one) {
				patterns = append(patterns, one)
			}
		}
	}
	return patterns, nil
}

// testRun is what became of one test and its subtests.
type testRun struct {
	passed, failed int // a test with subtests counts as those
	wrong          *failure
}

// runTest runs one built test, without the subtests that skip selects. It gets its own process, where an
// endless loop or a panic hurts nobody else.
func runTest(root string, e exercise.Exercise, limit time.Duration, pattern, skip string) testRun {
	command := func(env ...string) *exec.Cmd {
		cmd := exec.Command("sh", "-c", `GOGC=${GOGC:-400} exec "$@"`, "sh", testProgram(), "-test.v", "-test.paniconexit0", "-test.run", pattern, "-test.skip", skip)
		cmd.Dir, cmd.Env = filepath.Join(root, e.Package), append(os.Environ(), env...)
		return cmd
	}
	output, hang, err := exercise.RunTests(command(), limit)
	if hang != "" && strings.Contains(output, "stack unavailable") {
		// Go prints no stack for a goroutine that runs on another thread than the one that got the signal.
		if again, where, _ := exercise.RunTests(command("GOMAXPROCS=1"), limit/2); where != "" {
			output, hang = again, where
		}
	}

	var r testRun
	r.passed, r.failed = testlog.Parse(output).Count()
	if err == nil && !reachedTheEnd(output) {
		err = errEndedEarly
	}
	if err == nil {
		return r
	}
	f := explain(cmp.Or(output, err.Error()), hang, functionsOf(root, e))
	if f.test != "" {
		pattern = strings.TrimSuffix(exercise.Pattern(f.test), "$") + "$"
	}
	f.again = fmt.Sprintf("go test ./%s -run '%s'", e.Package, pattern)
	if hang != "" { // go test would let it run for ten minutes
		f.again += " -timeout " + limit.String()
	}
	r.wrong = &f
	return r
}

var declared = regexp.MustCompile(`(?m)^func (?:\(.*?\) )?(\w+)`)

// functionsOf returns the names of the functions that an exercise asks for, if it has a single starter.
func functionsOf(root string, e exercise.Exercise) (names []string) {
	starter, _ := os.ReadFile(filepath.Join(root, "exercises", e.Dir, "starter.go"))
	for _, m := range declared.FindAllStringSubmatch(string(starter), -1) {
		names = append(names, m[1])
	}
	return names
}
