// Package gotest answers: which Go tests failed, and what did each say?
//
// It runs go test -json, writes everything that the tests print to a log, and keeps the gist.
package gotest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"syscall"
)

// Outcome is the result of one go test.
type Outcome struct {
	Passed   int // tests, without their subtests
	Failures []Failure
}

// Run tests the packages that match pattern, with more flags for go test. It writes their output to log.
func Run(ctx context.Context, log io.Writer, pattern string, flags ...string) (Outcome, error) {
	// -count 1 turns off Go's cache of results, which misses a change to a program that a test starts.
	args := slices.Concat([]string{"test", "-json", "-count", "1", "-vet", "off"}, flags, []string{pattern})
	var complaint bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = &complaint
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) } // the tests too
	events, exit := cmd.Output()
	if ctx.Err() != nil {
		return Outcome{}, ctx.Err()
	}

	o, err := read(bytes.NewReader(events), log)
	if exit != nil && len(o.Failures) == 0 {
		return o, fmt.Errorf("go test %s: %w: %s", pattern, exit, complaint.String())
	}
	for i := range o.Failures {
		o.Failures[i].Race = slices.Contains(flags, "-race")
	}
	return o, err
}

// event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
	ImportPath, FailedBuild       string
}

// tally follows the events of one go test.
type tally struct {
	Outcome
	output   map[test]string   // by subtest; a package's own output has the name ""
	compiler map[string]string // the compiler's output, by import path
	running  []test            // in the order in which they began
}

type test struct{ pkg, name string }

func read(events io.Reader, log io.Writer) (Outcome, error) {
	t := tally{output: map[test]string{}, compiler: map[string]string{}}
	for decoder := json.NewDecoder(events); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return t.Outcome, fmt.Errorf("read the output of go test: %w", err)
		}
		if _, err := io.WriteString(log, e.Output); err != nil {
			return t.Outcome, err
		}
		t.add(e)
	}
	slices.SortStableFunc(t.Failures, func(a, b Failure) int { return cmp.Compare(a.Dir, b.Dir) })
	return t.Outcome, nil
}

// maxOutput is how many bytes of a test's output are searched for its message.
const maxOutput = 64 << 10

func (t *tally) add(e event) {
	this := test{e.Package, e.Test}
	switch e.Action {
	case "build-output":
		t.compiler[e.ImportPath] += e.Output
	case "output":
		if len(t.output[this]) < maxOutput {
			t.output[this] += e.Output
		}
	case "run", "cont":
		t.running = append(t.running, this)
	default:
		t.running = slices.DeleteFunc(t.running, func(other test) bool { return other == this })
	}

	switch {
	case e.Action == "pass" && e.Test != "" && !strings.Contains(e.Test, "/"):
		t.Passed++
	case e.Action == "fail" && e.Test != "":
		t.fail(this, t.output[this])
	case e.Action == "fail":
		t.failPackage(e)
	}
}

// failPackage blames the test that was running when its process ended, if there was one.
func (t *tally) failPackage(e event) {
	whole := test{pkg: e.Package}
	for _, unfinished := range slices.Backward(t.running) {
		if unfinished.pkg == e.Package {
			t.fail(unfinished, t.output[unfinished]+t.output[whole])
			return
		}
	}
	t.fail(whole, t.compiler[e.FailedBuild]+t.output[whole])
}

// fail records a failure, unless it only follows from one that is known: a test fails with its subtests,
// and a package with its tests.
func (t *tally) fail(failed test, output string) {
	_, dir, _ := strings.Cut(failed.pkg, "/")
	name, _, _ := strings.Cut(failed.name, "/")
	explains := func(f Failure) bool { return f.Dir == dir && (f.Test == name || name == "") }
	if !slices.ContainsFunc(t.Failures, explains) {
		t.Failures = append(t.Failures, Failure{Dir: dir, Test: name, Message: gist(output)})
	}
}
