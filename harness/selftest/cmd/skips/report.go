package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/testlog"
)

// report prints the events of one run of go test.
type report struct {
	out      io.Writer
	allowed  []allowance
	listFile string
	verbose  bool

	running map[string]*packageRun
	passed  int
	refused int            // skips that the list does not allow
	later   map[string]int // skips that are left to a slower tier, by the list's words
}

// packageRun is what is known about a package whose tests have not ended.
type packageRun struct {
	output  map[string][]string // by test, until it ends; the package's own lines are under ""
	failed  []string            // the text about each failed test
	skipped []string            // a line about each skip that the list allows
	refused bool                // some skip is not allowed
}

// read prints the events in input. It returns an error if the run has shown less than it should.
func (r *report) read(input io.Reader) error {
	r.running, r.later = map[string]*packageRun{}, map[string]int{}
	lines := bufio.NewScanner(input)
	for lines.Scan() {
		var e testlog.Event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			e = testlog.Event{Output: lines.Text() + "\n"}
		}
		r.handle(e)
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read the output of go test: %w", err)
	}

	for _, words := range slices.Sorted(maps.Keys(r.later)) {
		fmt.Fprintf(r.out, "left to %s: %d of these tests\n", words, r.later[words])
	}
	switch {
	case r.refused > 0:
		return fmt.Errorf("a skipped test has shown nothing: give it what it needs, or add its reason to %s", r.listFile)
	case r.passed == 0:
		return errors.New("no test has passed")
	}
	return nil
}

func (r *report) handle(e testlog.Event) {
	if e.Package == "" { // the compiler speaks, or the go command
		fmt.Fprint(r.out, e.Output)
		return
	}
	p := r.running[e.Package]
	if p == nil {
		p = &packageRun{output: map[string][]string{}}
		r.running[e.Package] = p
	}

	ends := e.Action == "pass" || e.Action == "fail" || e.Action == "skip"
	switch {
	case e.Action == "output" && !framing.MatchString(e.Output):
		p.output[e.Test] = append(p.output[e.Test], e.Output)
	case ends && e.Test != "":
		r.endTest(p, e)
	case ends:
		r.endPackage(p, e)
	}
}

// framing matches the lines that only say that a test begins, pauses or ends.
var framing = regexp.MustCompile(`^(=== [A-Z]+ | *--- (PASS|FAIL|SKIP): |PASS\n)`)

func (r *report) endTest(p *packageRun, e testlog.Event) {
	output := strings.Join(p.output[e.Test], "")
	delete(p.output, e.Test)
	if r.verbose {
		fmt.Fprintf(r.out, "%s %s (%.2fs)\n", e.Action, e.Test, e.Elapsed)
	}

	switch e.Action {
	case "pass":
		r.passed++
	case "fail":
		p.failed = append(p.failed, fmt.Sprintf("--- FAIL: %s (%.2fs)\n%s", e.Test, e.Elapsed, output))
	case "skip":
		r.judgeSkip(p, e.Test, output)
	}
}

func (r *report) judgeSkip(p *packageRun, test, output string) {
	reason := lastMessage(output)
	i := slices.IndexFunc(r.allowed, func(a allowance) bool { return strings.Contains(reason, a.words) })
	switch {
	case i < 0:
		r.refused++
		p.refused = true
		p.failed = append(p.failed, fmt.Sprintf("--- FAIL: %s (skipped)\n%s", test, output))
	case r.allowed[i].later:
		r.later[r.allowed[i].words]++
	default:
		p.skipped = append(p.skipped, fmt.Sprintf("    skipped %s: %s\n", test, reason))
	}
}

// lastMessage returns the first line of the last message in a test's output. That of a skipped test is its reason.
func lastMessage(output string) string {
	all := testlog.Messages(output)
	if all == nil {
		return ""
	}
	first, _, _ := strings.Cut(all[len(all)-1], "\n")
	return first
}

func (r *report) endPackage(p *packageRun, e testlog.Event) {
	delete(r.running, e.Package)
	own := p.output[""]
	delete(p.output, "")
	fmt.Fprint(r.out, strings.Join(p.failed, ""))

	switch {
	case e.Action == "fail":
		for _, test := range slices.Sorted(maps.Keys(p.output)) { // a panic or a timeout has cut these short
			fmt.Fprintf(r.out, "--- FAIL: %s (did not end)\n%s", test, strings.Join(p.output[test], ""))
		}
		fmt.Fprint(r.out, strings.Join(own, ""))
	case p.refused:
		fmt.Fprintf(r.out, "FAIL\t%s\t%.3fs\n", e.Package, e.Elapsed)
	case len(own) > 0:
		fmt.Fprint(r.out, own[len(own)-1]) // the line that begins with ok
	}
	fmt.Fprint(r.out, strings.Join(p.skipped, ""))
}
