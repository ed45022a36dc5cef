package testlog

import (
	"regexp"
	"strings"

	"zeyrho/harness/util/plain"
)

// This file reads the output of a single test.

var (
	message = regexp.MustCompile(`(?m)^    \S+\.go:\d+: ?(.*\n(?:        .*\n)*)`)
	gotWant = regexp.MustCompile(`(?ms)^got:\n(.*?)\nwant:\n(.*?)\n(?:FAIL$|\z)`)
)

// Messages returns what a test passed to t.Log, t.Error, t.Skip and the like, without the file, the line number and
// the indentation that package testing adds. Each message ends with a newline.
func Messages(output string) (messages []string) {
	for _, m := range message.FindAllStringSubmatch(output, -1) {
		messages = append(messages, strings.TrimLeft(strings.ReplaceAll(m[1], "\n        ", "\n"), "\n"))
	}
	return messages
}

// Difference is the first line that an Example got wrong. Got equals Want if the outputs differ only in spaces.
type Difference struct {
	Got, Want string
	Heading   string // the Example's first line, if Want is a later row of a table
}

// ExampleDifference compares the two outputs in the report of a failed Example. It reports whether output has one.
func ExampleDifference(output string) (Difference, bool) {
	m := gotWant.FindStringSubmatch(output)
	if m == nil {
		return Difference{}, false
	}
	got, want := strings.Split(m[1], "\n"), strings.Split(m[2], "\n")
	i := 0
	for i < len(want) && plain.OneLine(row(got, i)) == plain.OneLine(want[i]) {
		i++
	}
	d := Difference{Got: row(got, i), Want: row(want, i)}
	if i > 0 && strings.Contains(d.Want, "   ") {
		d.Heading = want[0]
	}
	return d, true
}

func row(rows []string, i int) string {
	if i < len(rows) {
		return rows[i]
	}
	return "(nothing)"
}
