package hunk

import (
	"fmt"
	"slices"
	"strings"
)

// Change replaces lines[From:To] of a file.
type Change struct {
	From, To int
	Added    []string // with their line endings
}

// Apply returns text as h changes it. See Locate for where it applies.
func (h Hunk) Apply(text string, fuzz Fuzz) (string, error) {
	changes, err := h.Locate(text, fuzz)
	if err != nil {
		return "", err
	}
	lines := slices.Collect(strings.Lines(text))
	for _, c := range slices.Backward(changes) {
		lines = slices.Replace(lines, c.From, c.To, c.Added...)
	}
	return strings.Join(lines, ""), nil
}

// Locate returns a change for each run of lines that h removes or adds in text, in order.
//
// The lines that go or stay must match whole lines of text, in exactly one place. As patch does, Locate looks for an
// exact match first, and allows more fuzz only while it finds none. "…" within a line stands for any text. The line
// "// …" stands for any number of lines: what follows it applies at the next place that matches.
//
// h.Place names the text in errors, and its extension says what a comment is. Unless h.Line is 0, an error begins
// with the number of a line in the diff.
func (h Hunk) Locate(text string, fuzz Fuzz) (changes []Change, err error) {
	lines := slices.Collect(strings.Lines(text))
	at := 0
	for i, part := range h.splitAtGaps() {
		least := Exact
		if i > 0 { // an exact match further down must not win over the next place
			least = fuzz
		}
		m, starts, err := part.search(lines[at:], least, fuzz)
		if err != nil {
			return nil, err
		}
		if i == 0 && len(starts) > 1 {
			return nil, h.errorf(0, "this hunk fits %s at line %d and at line %d: add a line that stays", h.Place, starts[0]+1, starts[1]+1)
		}
		changes, at = part.appendChanges(changes, m, lines, at+part.widen(m, lines[at:], starts[0]))
	}
	return changes, nil
}

// splitAtGaps returns the parts of h between its lines "// …".
func (h Hunk) splitAtGaps() []Hunk {
	parts := []Hunk{{Place: h.Place, Line: h.Line}}
	for i, line := range h.Lines {
		if strings.TrimSpace(line) != "// "+wildcard {
			parts[len(parts)-1].Lines = append(parts[len(parts)-1].Lines, line)
			continue
		}
		next := Hunk{Place: h.Place}
		if h.Line > 0 {
			next.Line = h.Line + 1 + i
		}
		parts = append(parts, next)
	}
	return parts
}

// search returns the strictest matcher between two levels that finds h in lines, and where it finds it.
func (h Hunk) search(lines []string, least, most Fuzz) (m matcher, starts []int, err error) {
	for fuzz := least; fuzz <= most; fuzz++ {
		m = newMatcher(h.Place, fuzz)
		if starts, err = h.find(m, lines); err == nil {
			break
		}
	}
	return m, starts, err
}

// find returns the index of the first compared line of each place that h matches. It fails if there is none.
func (h Hunk) find(m matcher, lines []string) ([]int, error) {
	var indexes []int // of the lines that are compared
	var code []string // those lines, normalised
	var starts []int  // where in code the hunk has matched so far
	for i, line := range lines {
		if m.kindOf(line) == compared {
			starts = append(starts, len(code))
			indexes = append(indexes, i)
			code = append(code, m.normalise(line))
		}
	}

	matched := 0
	for i, line := range h.Lines {
		if line[0] == '+' || m.kindOf(line[1:]) != compared {
			continue
		}
		matches := m.test(line[1:])
		starts = slices.DeleteFunc(starts, func(start int) bool { return start+matched >= len(code) || !matches(code[start+matched]) })
		if len(starts) == 0 {
			return nil, h.errorf(1+i, "%s does not have this line at this place: %s", h.Place, strings.TrimSpace(line[1:]))
		}
		matched++
	}
	if matched == 0 {
		return nil, h.errorf(0, "nothing says where in %s this hunk belongs: add a line of code that stays", h.Place)
	}
	for i, start := range starts {
		starts[i] = indexes[start]
	}
	return starts, nil
}

// widen moves start up over the ignored lines that h begins with.
func (h Hunk) widen(m matcher, lines []string, start int) int {
	old := slices.Collect(strings.Lines(h.Old()))
	first := slices.IndexFunc(old, func(line string) bool { return m.kindOf(line) == compared })
	for _, line := range slices.Backward(old[:first]) {
		for start > 0 && m.kindOf(lines[start-1]) == m.kindOf(line) {
			start--
		}
	}
	return start
}

// appendChanges appends the changes that h makes if it begins at lines[at]. It also returns where h ends.
func (h Hunk) appendChanges(changes []Change, m matcher, lines []string, at int) ([]Change, int) {
	for _, line := range h.Lines {
		sign, text := line[0], line[1:]
		if sign != '+' && sign != '-' {
			at += m.span(text, lines[at:])
			continue
		}
		if len(changes) == 0 || changes[len(changes)-1].To != at {
			changes = append(changes, Change{From: at, To: at})
		}
		c := &changes[len(changes)-1]
		if sign == '+' {
			c.Added = append(c.Added, text+"\n")
		} else {
			at += m.span(text, lines[at:])
			c.To = at
		}
	}
	return changes, at
}

// errorf returns an error about the line that is offset lines below h's @@.
func (h Hunk) errorf(offset int, format string, args ...any) error {
	err := fmt.Errorf(format, args...)
	if h.Line == 0 {
		return err
	}
	return fmt.Errorf("%d: %w", h.Line+offset, err)
}
