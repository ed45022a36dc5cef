package gotest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"zeyrho/harness/util/stall"
	"zeyrho/harness/util/testlog"
)

// tally follows the events of one go test.
type tally struct {
	Outcome
	log      io.Writer
	unread   []byte                  // the beginning of a line
	logs     map[string]*testlog.Log // by package
	compiler map[string]string       // the compiler's output, by import path
	hung     string                  // the first package that was ended for stalling

	packages atomic.Int64 // how many are running
	moved    atomic.Bool  // whether a test has begun or ended since the last call of progressed
}

type test struct{ pkg, name string }

func newTally(log io.Writer) *tally {
	return &tally{log: log, logs: map[string]*testlog.Log{}, compiler: map[string]string{}}
}

// progressed is for stall.Limits. While no package runs, Go may download and compile for as long as it needs.
func (t *tally) progressed() bool { return t.moved.Swap(false) || t.packages.Load() == 0 }

// Write takes the output of go test -json.
func (t *tally) Write(b []byte) (int, error) {
	t.unread = append(t.unread, b...)
	for {
		line, rest, isWhole := bytes.Cut(t.unread, []byte("\n"))
		if !isWhole {
			return len(b), nil
		}
		t.unread = rest
		var e testlog.Event
		if err := json.Unmarshal(line, &e); err != nil {
			return 0, fmt.Errorf("read its output: %w", err)
		}
		if _, err := io.WriteString(t.log, e.Output); err != nil {
			return 0, err
		}
		t.add(e)
	}
}

// maxOutput is how many bytes of a test's output are searched for its message.
const maxOutput = 4 << 20

func (t *tally) add(e testlog.Event) {
	if t.logs[e.Package] == nil {
		t.logs[e.Package] = &testlog.Log{Limit: maxOutput}
	}
	log := t.logs[e.Package]
	log.Add(e)
	switch e.Action {
	case "build-output":
		t.compiler[e.ImportPath] += e.Output
	case "output":
		if t.hung == "" && strings.HasPrefix(e.Output, "SIGQUIT: ") {
			t.hung = e.Package
		}
		return
	case "start":
		t.packages.Add(1)
	case "pass", "fail", "skip":
		if e.Test == "" {
			t.packages.Add(-1)
		}
	}
	t.moved.Store(true)

	switch {
	case t.hung != "": // the signal has ended the others
	case e.Action == "pass" && e.Test != "" && !strings.Contains(e.Test, "/"):
		t.Passed++
	case e.Action == "fail" && e.Test != "":
		t.fail(test{e.Package, e.Test}, log.Output(e.Test))
	case e.Action == "fail":
		name := suspect(log)
		t.fail(test{e.Package, name}, cmp.Or(log.Crash(), t.compiler[e.FailedBuild]+log.Output(name)))
	}
}

// firstStack matches the stack of the goroutine that has crashed a process.
var firstStack = regexp.MustCompile(`(?m)^goroutine \d+ .*\n(.+\n)*`)

// suspect returns the test that has ended its process. If several were running side by side and the crash's
// stack names none of them, it returns "", for the whole package.
func suspect(log *testlog.Log) string {
	unfinished := log.Unfinished()
	if len(unfinished) == 1 {
		return unfinished[0]
	}
	stack := firstStack.FindString(log.Crash())
	for _, u := range unfinished {
		name, _, _ := strings.Cut(u, "/")
		if regexp.MustCompile(`\.` + name + `\b`).MatchString(stack) {
			return name
		}
	}
	return ""
}

// addHang puts a test that has stalled before the other failures.
func (t *tally) addHang(kind stall.Kind) {
	if t.hung == "" {
		return
	}
	hung := test{pkg: t.hung}
	if unfinished := t.logs[t.hung].Unfinished(); len(unfinished) > 0 { // none of them has moved
		hung.name = unfinished[0]
	}
	t.Hung = true
	t.Failures = slices.Insert(t.Failures, 0, hung.failure("The test hangs: it "+kind.Describe(t.logs[t.hung].Crash())+"."))
}

// fail records a failure, unless it only follows from one that is known: a test fails with its subtests,
// and a package with its tests.
func (t *tally) fail(failed test, output string) {
	f := failed.failure(gist(output))
	i := slices.IndexFunc(t.Failures, func(known Failure) bool {
		return known.Dir == f.Dir && (f.Test == "" || strings.HasPrefix(known.Name()+"/", f.Name()+"/"))
	})
	switch {
	case i < 0:
		t.Failures = append(t.Failures, f)
	case t.Failures[i].Message == "": // a subtest's panic is printed after its failure
		t.Failures[i].Message = f.Message
	}
}

func (t test) failure(message string) Failure {
	_, dir, _ := strings.Cut(t.pkg, "/")
	name, subtest, _ := strings.Cut(t.name, "/")
	return Failure{Dir: dir, Test: name, Subtest: subtest, Message: message}
}
