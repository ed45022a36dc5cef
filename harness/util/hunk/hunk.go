// Package hunk parses and applies diffs without line numbers: the zoo's bugs, the judge's mistakes, the labs' edits
// and the diffs that pages show. [Hunk.Locate] has the one rule by which they all find their place.
package hunk

import (
	"fmt"
	"strings"
)

// Hunk is a change to one place.
type Hunk struct {
	Place string   // what stands between the two @@ of its first line; "" if that line has another form
	Line  int      // the number of that line, from 1; 0 if the hunk is from no file
	Lines []string // the others, without line endings; each begins with a space, a tab, a minus or a plus
}

// Parse returns the lines of a diff before its first @@, and its hunks. An error begins with the number of a line.
func Parse(diff string) (header []string, hunks []Hunk, err error) {
	blanks := 0 // empty lines count only if the hunk goes on after them
	for i, line := range strings.Split(strings.ReplaceAll(diff, "\r\n", "\n"), "\n") {
		switch {
		case strings.HasPrefix(line, "@@"):
			hunks, blanks = append(hunks, Hunk{Place: placeIn(line), Line: i + 1}), 0
		case hunks == nil:
			header = append(header, line)
		case line == "", line == " ": // editors drop the space
			blanks++
		case strings.ContainsAny(line[:1], " \t-+"): // or turn it into a tab
			h := &hunks[len(hunks)-1]
			for ; blanks > 0; blanks-- {
				h.Lines = append(h.Lines, " ")
			}
			h.Lines = append(h.Lines, line)
		default:
			return nil, nil, fmt.Errorf("%d: a line of a hunk begins with a space, a minus or a plus", i+1)
		}
	}
	return header, hunks, nil
}

func placeIn(line string) string {
	if words := strings.Fields(line); len(words) == 3 && words[2] == "@@" {
		return words[1]
	}
	return ""
}

// Old returns the lines that go or stay, without their signs.
func (h Hunk) Old() string { return h.without('+') }

// New returns the lines that come or stay, without their signs.
func (h Hunk) New() string { return h.without('-') }

func (h Hunk) without(sign byte) string {
	var text strings.Builder
	for _, line := range h.Lines {
		if line[0] != sign {
			text.WriteString(line[1:] + "\n")
		}
	}
	return text.String()
}
