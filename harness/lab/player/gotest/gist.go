package gotest

import (
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/stacktrace"
)

var (
	noise      = regexp.MustCompile(`^(===|--- |\+\+\+ |@@ |FAIL|#|Test:|Diff:|/\S+:\d+|$)`)
	crash      = regexp.MustCompile(`^(panic|fatal error): `)
	stackTrace = regexp.MustCompile(`^goroutine \d+`)
)

// gist returns the part of a test's output that tells of its failure, without the frames of go test and testify.
func gist(output string) string {
	if race := stacktrace.Race(output); race != "" {
		return race
	}
	var lines []string
	for line := range strings.Lines(output) {
		line = strings.Join(strings.Fields(line), " ")
		if stackTrace.MatchString(line) {
			break
		}
		if !noise.MatchString(line) {
			lines = append(lines, line)
		}
	}
	lines = failedPart(lines)
	if calls := stacktrace.Calls(firstStack.FindString(output)); calls != "" {
		lines = append(lines, "in "+calls)
	}
	return strings.Join(lines, "\n")
}

// failedPart leaves out what a test has logged while all was well.
func failedPart(lines []string) []string {
	const assertion, maxLines = "Error Trace:", 10
	first := func(prefix string) int { return slices.IndexFunc(lines, hasPrefix(prefix)) }
	switch {
	case first("“") >= 0 && first("“") < first("✗ ") && first("✗ ") < first("expected: "):
		return conversation(lines[first("“")+1:first("✗ ")+1], lines[first("expected: "):])
	case first(assertion) > 0:
		return slices.DeleteFunc(lines[first(assertion)-1:], hasPrefix(assertion))
	case first("got:") == 0 && first("want:") > 0:
		return firstDifference(lines[1:first("want:")], lines[first("want:")+1:])
	}
	return lines[max(0, len(lines)-maxLines):]
}

// conversation returns a conversation's opening comment, its last command, and how the answer differs.
func conversation(play, difference []string) []string {
	const maxComment = 3
	last := len(play) - 1
	comment := play[:last]
	if end := slices.IndexFunc(comment, hasPrefix("✓ ")); end >= 0 {
		comment = comment[:end]
	}
	opening := strings.Join(comment[:min(len(comment), maxComment)], " ")
	if len(comment) > maxComment {
		opening += " …"
	}
	return append([]string{opening, play[last]}, slices.DeleteFunc(difference, hasPrefix("All of it:"))...)
}

// firstDifference returns the first line that an Example got wrong.
func firstDifference(got, want []string) []string {
	end := []string{"(nothing more)"}
	got, want = slices.Concat(got, end), slices.Concat(want, end)
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			return []string{"expected: " + want[i], "came: " + got[i]}
		}
	}
	return []string{"Its output differs in spaces or empty lines."}
}

func hasPrefix(prefix string) func(string) bool {
	return func(line string) bool { return strings.HasPrefix(line, prefix) }
}
