package hunk

import (
	"path"
	"regexp"
	"strings"

	"zeyrho/harness/util/plain"
)

// Fuzz says how much a file's lines may differ from a hunk's and still match. Each level includes those before it.
type Fuzz int

// The levels of Fuzz.
const (
	Exact          Fuzz = iota // for a diff that a page shows as it is
	IgnoreSpace                // indentation and alignment may differ
	IgnoreComments             // so may comments and blank lines, so that rewording a comment breaks no patch
)

// wildcard stands for any text within a line of a hunk.
const wildcard = "…"

// matcher compares the lines of one file.
type matcher struct {
	fuzz Fuzz
	mark string // what begins a comment; only comments that end with their line count
}

func newMatcher(file string, fuzz Fuzz) matcher {
	if ext := path.Ext(file); ext == ".py" || ext == ".sh" {
		return matcher{fuzz, "#"}
	}
	return matcher{fuzz, "//"}
}

// A kind says whether a line is compared, or why it is ignored.
type kind int

const (
	compared kind = iota
	comment
	blank
)

func (m matcher) kindOf(line string) kind {
	switch line = strings.TrimSpace(line); {
	case m.fuzz < IgnoreComments:
		return compared
	case line == "":
		return blank
	case strings.HasPrefix(line, m.mark):
		return comment
	}
	return compared
}

// span returns how many of the first lines of rest a line of a hunk stands for. A comment stands for the whole
// comment that the file has there, if any, and a line of code includes the ignored lines above it.
func (m matcher) span(line string, rest []string) (n int) {
	if k := m.kindOf(line); k != compared {
		for n < len(rest) && m.kindOf(rest[n]) == k {
			n++
		}
		return n
	}
	for m.kindOf(rest[n]) != compared {
		n++
	}
	return n + 1
}

// normalise returns a line without the differences that m ignores.
func (m matcher) normalise(line string) string {
	switch m.fuzz {
	case Exact:
		return strings.TrimSuffix(line, "\n")
	case IgnoreSpace:
		return plain.OneLine(line)
	}
	return m.withoutComment(plain.OneLine(line))
}

// withoutComment cuts off the comment at the end of a line.
func (m matcher) withoutComment(line string) string {
	mark := " " + m.mark
	var quote byte // what ends the string that i is in; 0 outside strings
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\' && quote != '`':
			i++
		case c == quote:
			quote = 0
		case quote != 0:
		case c == '"' || c == '\'' || c == '`':
			quote = c
		case strings.HasPrefix(line[i:], mark):
			return line[:i]
		}
	}
	return line
}

// test returns a function that reports whether a normalised line of the file matches a line of a hunk.
func (m matcher) test(line string) func(string) bool {
	want := m.normalise(line)
	if !strings.Contains(want, wildcard) {
		return func(got string) bool { return got == want }
	}
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(want), wildcard, ".*") + "$").MatchString
}
