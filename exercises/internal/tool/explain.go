package tool

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/stacktrace"
	"zeyrho/harness/util/testlog"
)

// This file turns what go test -v prints about one test into a few sentences.

var (
	echo    = regexp.MustCompile(`^\S+:\d+:\n(  .*\n)*  ----\n`)             // under -v, package datadriven repeats each move that went well
	sleeper = regexp.MustCompile(`(?m)^goroutine .*\[sleep[,\]].*\n(.+\n)*`) // the stack of a goroutine in time.Sleep
)

// explain says what went wrong in the run of a test. hang is where it was stuck, if it was, and
// functions are those that the exercise asks for.
func explain(output, hang string, functions []string) failure {
	log := testlog.Parse(output)
	if log.Crash() == "" {
		name := firstFailure(log)
		if name == "" { // the code has ended the program
			return failure{test: log.Latest(), output: output, why: "the tests exit without a result", isCutShort: true}
		}
		return failure{test: name, output: complaint(log, name), why: name + " fails"}
	}

	reason, stacks, _ := strings.Cut(log.Crash(), "\n")
	f := failure{test: log.Latest(), isCutShort: true}
	name := cmp.Or(f.test, "a test")
	switch {
	case hasFailedBefore(log.Output(f.test), reason):
		f.why, f.output = name+" fails", complaint(log, f.test)
	case hang != "":
		f.why, f.output = explainHang(hang, reason, stacks, functions)
		f.why = name + " " + f.why
	default:
		crash, _, _ := strings.Cut(reason, " [recovered")
		f.why, f.output = name+" crashes", crash+"\n"
		if place, _ := placeIn(stacks, functions); place != "" {
			f.output += "in " + place + "\n"
		}
	}
	return f
}

// hasFailedBefore reports whether a test had found something wrong before its program ended for the given reason.
// The hang or the crash is then only a consequence.
func hasFailedBefore(said, reason string) bool {
	hasReturned := strings.Contains(reason, "main bubble goroutine has exited") // as package synctest says
	return strings.Contains(said, "\tError Trace:") || hasReturned && testlog.Messages(said) != nil
}

// explainHang says why a test was ended, without naming the test, and where to look. It is sure of “never” only if
// nothing can run, or if the test has used up its processor time.
func explainHang(hang, reason, stacks string, functions []string) (why, advice string) {
	isWaiting := strings.HasPrefix(hang, "waits")
	sleepers := strings.Join(sleeper.FindAllString(stacks, -1), "")
	if place, isListed := placeIn(sleepers, functions); isWaiting && isListed {
		return "is too slow, or hangs: it sleeps in " + place, "The test was stopped because it spent most of its time sleeping. It may call your function many times.\n"
	}

	why = "hangs: it " + hang
	if where, found := strings.CutPrefix(hang, "waits for ever"); found && strings.HasPrefix(reason, "SIGQUIT") {
		why = "is too slow, or hangs: it was still waiting" + where
	}
	place, isListed := placeIn(stacks, functions)
	switch {
	case isWaiting && !isListed && functions != nil:
		advice = "The test is blocked outside your function. Did your function forget to release a lock, or to wake a goroutine?\n"
	case !strings.Contains(hang, place):
		advice = fmt.Sprintf("Look for an infinite loop or a blocked call in %s.\n", place)
	}
	return why, advice
}

// firstFailure returns the first test that has failed, down to its subtest, or "".
func firstFailure(log *testlog.Log) string {
	if failures := log.Failures(); len(failures) > 0 {
		return failures[0]
	}
	return ""
}

// placeIn returns the innermost call of one of the functions in some stacks, such as "kv.Update, store.go:57".
// Without one, it returns the innermost call of any function of a step, or "", and isListed is false.
func placeIn(stacks string, functions []string) (place string, isListed bool) {
	for _, here := range stacktrace.Places(stacks) {
		function, _, _ := strings.Cut(here, ",")
		if slices.Contains(functions, function[strings.LastIndex(function, ".")+1:]) {
			return here, true
		}
		place = cmp.Or(place, here)
	}
	return place, false
}

// complaint returns what a test has said, in whole lines. Of testify's reports, only the first is kept, and shortened.
func complaint(log *testlog.Log, name string) string {
	if d, found := testlog.ExampleDifference(log.Output(name)); found && strings.HasPrefix(name, "Example") {
		return differingRow(d)
	}
	var said strings.Builder
	for _, entry := range testlog.Messages(log.Output(name)) {
		if fields := testifyFields(entry); fields != nil {
			return said.String() + shortened(fields)
		}
		if !echo.MatchString(entry) {
			said.WriteString(entry)
		}
	}
	return strings.TrimRight(said.String(), "\n") + "\n"
}

// differingRow shows the first line in which an example's output is wrong, below the heading of its table.
func differingRow(d testlog.Difference) string {
	heading := ""
	if d.Heading != "" {
		heading = "             " + d.Heading + "\n"
	}
	return fmt.Sprintf("An example's output is wrong.\n%s  expected:  %s\n  yours:     %s\n", heading, d.Want, d.Got)
}
