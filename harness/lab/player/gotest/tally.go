package gotest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/util/stall"
)

// event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
	ImportPath, FailedBuild       string
}

// tally follows the events of one go test.
type tally struct {
	Outcome
	log       io.Writer
	unread    []byte            // the beginning of a line
	output    map[test][]byte   // by subtest; a package's own output has the name ""
	lastWords map[string][]byte // by package: all from a crash on, which go test files under any test
	compiler  map[string]string // the compiler's output, by import path
	running   []test            // in the order in which they began
	hung      string            // the first package that was ended for stalling

	packages atomic.Int64 // how many are running
	moved    atomic.Bool  // whether a test has begun or ended since the last call of progressed
}

type test struct{ pkg, name string }

func newTally(log io.Writer) *tally {
	return &tally{log: log, output: map[test][]byte{}, lastWords: map[string][]byte{}, compiler: map[string]string{}}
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
		var e event
		if err := json.Unmarshal(line, &e); err != nil {
			return 0, fmt.Errorf("read its output: %w", err)
		}
		if _, err := io.WriteString(t.log, e.Output); err != nil {
			return 0, err
		}
		t.add(e)
	}
}

func (t *tally) add(e event) {
	this := test{e.Package, e.Test}
	switch e.Action {
	case "build-output":
		t.compiler[e.ImportPath] += e.Output
	case "output":
		t.addOutput(this, e.Output)
		return
	case "start":
		t.packages.Add(1)
	case "run", "cont":
		t.running = append(t.running, this)
	case "pause", "pass", "fail", "skip":
		t.running = slices.DeleteFunc(t.running, func(other test) bool { return other == this })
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
		t.fail(this, string(t.output[this]))
	case e.Action == "fail" && t.lastWords[e.Package] != nil:
		t.fail(t.suspect(e.Package), string(t.lastWords[e.Package]))
	case e.Action == "fail":
		suspect := t.suspect(e.Package)
		t.fail(suspect, t.compiler[e.FailedBuild]+string(t.output[suspect]))
	}
}

// maxOutput is how many bytes of a test's output are searched for its message.
const maxOutput = 4 << 20

func (t *tally) addOutput(from test, text string) {
	isQuit := strings.HasPrefix(text, "SIGQUIT: ")
	if isQuit && t.hung == "" {
		t.hung = from.pkg
	}
	if len(t.output[from]) < maxOutput {
		t.output[from] = append(t.output[from], text...)
	}
	words := t.lastWords[from.pkg]
	if (words != nil || isQuit || crash.MatchString(text)) && len(words) < maxOutput {
		t.lastWords[from.pkg] = append(words, text...)
	}
}

// firstStack matches the stack of the goroutine that has crashed a process.
var firstStack = regexp.MustCompile(`(?m)^goroutine \d+ .*\n(.+\n)*`)

// suspect returns the test that has ended its process. If several were running side by side and the crash's
// stack names none of them, that is the whole package.
func (t *tally) suspect(pkg string) test {
	unfinished := t.unfinished(pkg)
	if len(unfinished) == 1 {
		return unfinished[0]
	}
	stack := string(firstStack.Find(t.lastWords[pkg]))
	for _, u := range unfinished {
		name, _, _ := strings.Cut(u.name, "/")
		if regexp.MustCompile(`\.` + name + `\b`).MatchString(stack) {
			return test{pkg, name}
		}
	}
	return test{pkg: pkg}
}

// unfinished returns the running tests of a package, except those that wait for a subtest.
func (t *tally) unfinished(pkg string) []test {
	running := slicesx.Filter(t.running, func(r test) bool { return r.pkg == pkg })
	return slicesx.Filter(running, func(r test) bool {
		return !slices.ContainsFunc(running, func(other test) bool { return strings.HasPrefix(other.name, r.name+"/") })
	})
}

// addHang puts a test that has stalled before the other failures.
func (t *tally) addHang(kind stall.Kind) {
	if t.hung == "" {
		return
	}
	hung := test{pkg: t.hung}
	if unfinished := t.unfinished(t.hung); unfinished != nil { // none of them has moved
		hung = unfinished[0]
	}
	t.Hung = true
	t.Failures = slices.Insert(t.Failures, 0, hung.failure("It never ends: it "+kind.Describe(string(t.lastWords[t.hung]))+"."))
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
