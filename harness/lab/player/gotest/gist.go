package gotest

import (
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/stacktrace"
	"zeyrho/harness/util/testlog"
)

var (
	noise      = regexp.MustCompile(`^(===|--- |\+\+\+ |@@ |FAIL|#|Test:|Diff:|/\S+:\d+|$)`)
	stackTrace = regexp.MustCompile(`^goroutine \d+`)
)

// gist returns the part of a test's output that tells of its failure, without the frames of go test and testify.
func gist(output string) string {
	if race := stacktrace.Race(output); race != "" {
		return race
	}
	if d, found := testlog.ExampleDifference(output); found {
		return describeExample(d)
	}
	var lines []string
	for line := range strings.Lines(output) {
		line = plain.OneLine(line)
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
	return append([]string{opening, play[last]}, slices.DeleteFunc(difference, hasPrefix("Full transcript:"))...)
}

// describeExample shows the first line that an Example got wrong.
func describeExample(d testlog.Difference) string {
	if d.Got == d.Want {
		return "Its output differs only in spaces."
	}
	return "expected: " + plain.OneLine(d.Want) + "\ncame: " + plain.OneLine(d.Got)
}

func hasPrefix(prefix string) func(string) bool {
	return func(line string) bool { return strings.HasPrefix(line, prefix) }
}
