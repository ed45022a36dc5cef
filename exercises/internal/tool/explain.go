package tool

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// This file turns what go test -v prints about one test into a few sentences.

var (
	outcome  = regexp.MustCompile(`(?m)^ *--- (PASS|FAIL): (\S+)`)
	speaker  = regexp.MustCompile(`(?m)^=== (?:RUN|CONT|NAME) +(\S+)\n`) // names the test whose lines follow
	logEntry = regexp.MustCompile(`(?m)^    \S+\.go:\d+: ?(.*\n(?:        .*\n)*)`)
	dump     = regexp.MustCompile(`(?m)^(SIGQUIT|panic|fatal error): .*`) // the stacks follow
	call     = regexp.MustCompile(`(?m)^zeyrho/steps/\S*/([^/\s]+)\(.*\)\n\s+.*/(\w+\.go):(\d+)`)
	literal  = regexp.MustCompile(`\[\.\.\.\]|(\.func\d+|\.\d+|-range\d+)+$`) // what the compiler adds to a function's name
	echo     = regexp.MustCompile(`^\S+:\d+:\n(  .*\n)*  ----\n`)             // under -v, package datadriven repeats each move that went well
	sleeper  = regexp.MustCompile(`(?m)^goroutine .*\[sleep[,\]].*\n(.+\n)*`) // the stack of a goroutine in time.Sleep
	gotWant  = regexp.MustCompile(`(?s)\ngot:\n(.*?)\nwant:\n(.*?)\nFAIL`)
)

// count returns how many tests have passed and failed. A test with subtests counts as those.
func count(output string) (passed, failed int) {
	all := outcome.FindAllStringSubmatch(output, -1)
	for i, m := range all {
		switch {
		case i+1 < len(all) && strings.HasPrefix(all[i+1][2], m[2]+"/"):
		case m[1] == "PASS":
			passed++
		default:
			failed++
		}
	}
	return passed, failed
}

// explain says what went wrong in the run of a test. hang is where it was stuck, if it was, and
// functions are those that the exercise asks for.
func explain(output, hang string, functions []string) failure {
	at := dump.FindStringIndex(output)
	if at == nil {
		name := firstFailure(output)
		if name == "" { // the code has ended the program
			return failure{test: lastSpeaker(output), output: output, why: "the tests end without a result", isCutShort: true}
		}
		return failure{test: name, output: complaint(output, name), why: name + " fails"}
	}

	said, reason, stacks := output[:at[0]], output[at[0]:at[1]], output[at[1]:]
	f := failure{test: lastSpeaker(said), isCutShort: true}
	name := cmp.Or(f.test, "a test")
	switch {
	case hasFailedBefore(saidBy(said, f.test), reason):
		f.why, f.output = name+" fails", complaint(said, f.test)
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
	return strings.Contains(said, "\tError Trace:") || hasReturned && logEntry.MatchString(said)
}

// explainHang says why a test was ended, without naming the test, and where to look. It is sure of “never” only if
// nothing can run, or if the test has used up its processor time.
func explainHang(hang, reason, stacks string, functions []string) (why, advice string) {
	isWaiting := strings.HasPrefix(hang, "waits")
	sleepers := strings.Join(sleeper.FindAllString(stacks, -1), "")
	if place, isListed := placeIn(sleepers, functions); isWaiting && isListed {
		return "is too slow, or never ends: it sleeps in " + place, "The test was stopped, because it did little but sleep. It may call your function many times.\n"
	}

	why = "never ends: it " + hang
	if where, found := strings.CutPrefix(hang, "waits for ever"); found && strings.HasPrefix(reason, "SIGQUIT") {
		why = "is too slow, or never ends: it was still waiting" + where
	}
	place, isListed := placeIn(stacks, functions)
	switch {
	case isWaiting && !isListed && functions != nil:
		advice = "Your function is not running. Has it left something undone that others wait for, such as releasing a lock?\n"
	case !strings.Contains(hang, place):
		advice = fmt.Sprintf("Look for an endless loop or wait in %s.\n", place)
	}
	return why, advice
}

// firstFailure returns the first test that has failed, down to its subtest, or "".
func firstFailure(output string) (name string) {
	for _, m := range outcome.FindAllStringSubmatch(output, -1) {
		if m[1] == "FAIL" && (name == "" || strings.HasPrefix(m[2], name+"/")) {
			name = m[2]
		}
	}
	return name
}

// lastSpeaker returns the test that was under way at the end of output, or "".
func lastSpeaker(output string) (name string) {
	for _, m := range speaker.FindAllStringSubmatch(output, -1) {
		name = m[1]
	}
	return name
}

// placeIn returns the innermost call of one of the functions in some stacks, such as "kv.Update, store.go:57".
// Without one, it returns the innermost call of any function of a step, or "", and isListed is false.
func placeIn(stacks string, functions []string) (place string, isListed bool) {
	for _, m := range call.FindAllStringSubmatch(stacks, -1) {
		function, file, line := literal.ReplaceAllString(m[1], ""), m[2], m[3]
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		here := function + ", " + file
		if line != "1" { // the compiler's false line for an empty endless loop
			here += ":" + line
		}
		if slices.Contains(functions, function[strings.LastIndex(function, ".")+1:]) {
			return here, true
		}
		place = cmp.Or(place, here)
	}
	return place, false
}

// complaint returns what a test has said, in whole lines. Of testify's reports, only the first is kept, and shortened.
func complaint(output, name string) string {
	if m := gotWant.FindStringSubmatch(output); m != nil && strings.HasPrefix(name, "Example") {
		return differingRow(m[1], m[2])
	}
	var said strings.Builder
	for _, m := range logEntry.FindAllStringSubmatch(saidBy(output, name), -1) {
		entry := strings.TrimLeft(strings.ReplaceAll(m[1], "\n        ", "\n"), "\n")
		if fields := testifyFields(entry); fields != nil {
			return said.String() + shortened(fields)
		}
		if !echo.MatchString(entry) {
			said.WriteString(entry)
		}
	}
	return strings.TrimRight(said.String(), "\n") + "\n"
}

// saidBy returns the lines that one test has printed.
func saidBy(output, name string) (said string) {
	parts := speaker.Split(output, -1)[1:]
	for i, m := range speaker.FindAllStringSubmatch(output, -1) {
		if m[1] == name {
			said += parts[i]
		}
	}
	return said
}

// differingRow shows the first line in which an example's output is wrong, below the heading of its table.
func differingRow(got, want string) string {
	gotRows, wantRows := strings.Split(got, "\n"), strings.Split(want, "\n")
	row := func(rows []string, i int) string {
		if i < len(rows) {
			return rows[i]
		}
		return "(nothing)"
	}
	i := 0
	for i < len(wantRows) && slices.Equal(strings.Fields(row(gotRows, i)), strings.Fields(wantRows[i])) {
		i++
	}
	heading := ""
	if i > 0 && strings.Contains(row(wantRows, i), "   ") { // a row of the table
		heading = "             " + wantRows[0] + "\n"
	}
	return fmt.Sprintf("An example comes out differently.\n%s  expected:  %s\n  yours:     %s\n", heading, row(wantRows, i), row(gotRows, i))
}
