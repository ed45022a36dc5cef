// Package testlog reads the output of a Go test binary: which tests passed or failed, what each printed, and
// whether the process crashed.
//
// A Log is built from the events of go test -json, or parsed from the text of -test.v.
package testlog

import (
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/slicesx"
)

// Event is a line of go test -json: see go doc cmd/test2json.
type Event struct {
	Action  string
	Package string
	Test    string // "" if the event is about the whole package
	Output  string
	Elapsed float64

	ImportPath, FailedBuild string // of the compiler's output, and of a package that did not build
}

// Log is the run of one test binary. Tests are named with their subtests, as in "TestGet/absent".
// The zero Log is empty and ready to use.
type Log struct {
	Limit int // roughly how many bytes to keep of each test's output, and of a crash; 0 means all

	output         map[string][]byte
	crash          []byte
	latest         string
	running        []string // in the order in which they began
	passed, failed []string // in the order in which they were reported
}

var (
	turnLine   = regexp.MustCompile(`^=== (RUN|PAUSE|CONT|NAME) +(\S*)`)
	resultLine = regexp.MustCompile(`^ *--- (PASS|FAIL|SKIP): (\S+)`)
	crashLine  = regexp.MustCompile(`^(panic|fatal error|SIGQUIT): `)
)

// Parse reads the output of a test binary that ran with -test.v. It takes the place of go tool test2json, which
// would have to be compiled first, and then started for each binary.
func Parse(verbose string) *Log {
	var l Log
	test := ""
	for line := range strings.Lines(verbose) {
		if m := resultLine.FindStringSubmatch(line); m != nil {
			l.Add(Event{Action: strings.ToLower(m[1]), Test: m[2]})
			continue
		}
		if m := turnLine.FindStringSubmatch(line); m != nil {
			test = m[2]
			l.Add(Event{Action: strings.ToLower(m[1]), Test: test})
		}
		l.Add(Event{Action: "output", Test: test, Output: line})
	}
	return &l
}

// Add records an event of this log's package.
func (l *Log) Add(e Event) {
	if e.Action == "output" {
		l.addOutput(e.Test, e.Output)
		return
	}
	if e.Test == "" {
		return
	}
	switch e.Action {
	case "run", "cont":
		l.running = append(l.running, e.Test)
	case "pause", "pass", "fail", "skip":
		l.running = slices.DeleteFunc(l.running, func(test string) bool { return test == e.Test })
	}
	switch e.Action {
	case "pass":
		l.passed = append(l.passed, e.Test)
	case "fail":
		l.failed = append(l.failed, e.Test)
	}
}

func (l *Log) addOutput(test, line string) {
	if l.output == nil {
		l.output = map[string][]byte{}
	}
	l.output[test] = l.appendWithinLimit(l.output[test], line)
	if l.crash != nil || crashLine.MatchString(line) {
		l.crash = l.appendWithinLimit(l.crash, line)
	} else {
		l.latest = test
	}
}

func (l *Log) appendWithinLimit(text []byte, line string) []byte {
	if l.Limit > 0 && len(text) >= l.Limit {
		return text
	}
	return append(text, line...)
}

// Output returns what a test printed, without its subtests. The name "" gives what was printed outside any test.
func (l *Log) Output(test string) string { return string(l.output[test]) }

// Crash returns everything from the first line of a panic, a fatal error or a SIGQUIT on, or "" if there was none.
func (l *Log) Crash() string { return string(l.crash) }

// Latest returns the test that last began, resumed or printed before the crash or the end of the log, or "".
func (l *Log) Latest() string { return l.latest }

// Unfinished returns the tests that are running, except those that wait for a subtest. With -test.v, a subtest's
// result is printed only when its parent ends, so use Latest on a log that Parse returned.
func (l *Log) Unfinished() []string { return withoutParents(l.running, l.running) }

// Failures returns the tests that failed, except those that have a failed subtest.
func (l *Log) Failures() []string { return withoutParents(l.failed, l.failed) }

// Count returns how many tests passed and failed. A test with subtests counts as its subtests.
func (l *Log) Count() (passed, failed int) {
	all := slices.Concat(l.passed, l.failed)
	return len(withoutParents(l.passed, all)), len(withoutParents(l.failed, all))
}

// withoutParents returns the tests that have no subtest among others.
func withoutParents(tests, others []string) []string {
	return slicesx.Filter(tests, func(test string) bool {
		prefix := test + "/"
		return !slices.ContainsFunc(others, func(other string) bool { return strings.HasPrefix(other, prefix) })
	})
}
