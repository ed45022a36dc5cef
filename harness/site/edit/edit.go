// Package edit describes the change that a lab asks its reader to make by hand, and makes it.
package edit

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// gap is the line of a diff that stands for any number of lines.
var gap = regexp.MustCompile(`(?m)^ \s*// …\n`)

// Apply returns source as changed by diff. Indentation may differ, and "…" in a line stands for any text.
// The lines before the first gap must fit in exactly one place. Those after a gap go to the next place that fits.
func Apply(source, diff string) (string, error) {
	changes, err := locate(source, diff)
	if err != nil {
		return "", err
	}
	lines := slices.Collect(strings.Lines(source))
	for _, c := range slices.Backward(changes) {
		lines = slices.Replace(lines, c.from, c.to, c.added...)
	}
	return strings.Join(lines, ""), nil
}

// Line returns the number of the first line of source that diff changes.
func Line(source, diff string) (int, error) {
	changes, err := locate(source, diff)
	if err != nil {
		return 0, err
	}
	if len(changes) == 0 {
		return 0, errors.New("the diff changes nothing")
	}
	return changes[0].from + 1, nil
}

// A change replaces the source's lines[from:to].
type change struct {
	from, to int
	added    []string
}

// locate returns a change for each run of lines that the diff removes or adds, in order.
func locate(source, diff string) ([]change, error) {
	var changes []change
	at, rest := 0, source // rest begins with line at, counted from 0
	for i, part := range gap.Split(diff, -1) {
		lines := slices.Collect(strings.Lines(part))
		places := placeOf(lines).FindAllStringIndex(rest, -1)
		if len(places) == 0 || i == 0 && len(places) > 1 {
			return nil, fmt.Errorf("these lines fit in %d places, not in one:\n%s", len(places), part)
		}
		at += strings.Count(rest[:places[0][0]], "\n")
		rest = rest[places[0][1]:]

		for _, line := range lines {
			if line[0] != '+' && line[0] != '-' {
				at++
				continue
			}
			if len(changes) == 0 || changes[len(changes)-1].to != at {
				changes = append(changes, change{from: at, to: at})
			}
			c := &changes[len(changes)-1]
			if line[0] == '+' {
				c.added = append(c.added, line[1:])
			} else {
				at++
				c.to = at
			}
		}
	}
	return changes, nil
}

// placeOf returns a pattern for the code that some lines of a diff expect to find.
func placeOf(lines []string) *regexp.Regexp {
	pattern := "(?m)^"
	for _, line := range lines {
		if !strings.HasPrefix(line, "+") {
			code := regexp.QuoteMeta(strings.TrimSpace(line[1:]))
			pattern += `[ \t]*` + strings.ReplaceAll(code, "…", ".*") + `\n`
		}
	}
	return regexp.MustCompile(pattern)
}
