package termname

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

const (
	quoted = `"(?:[^"\\\n]|\\.)*"`
	exact  = `\b(?:term |(?:entry )?\d+@)?\d+\.n\d+\b` // a term or a position, with the noun before it
)

// The patterns are compiled by rewrite. Any initialiser, even a lazy one, would link package regexp into the playground.
var (
	compile                           sync.Once
	termOrQuoted, anyTerm, comparison *regexp.Regexp
)

// Shorten replaces each term in text by its Name, so 9@2.n3 becomes 9@2. It leaves keys and values in quotes alone.
func (s Set) Shorten(text string) string { return s.rewrite(text, false, shortened) }

// ShortenLog is Shorten for a node's log file, whose messages are in quotes.
func (s Set) ShortenLog(text string) string { return s.rewrite(text, true, shortened) }

// Spell is like Shorten, but writes "entry 9 of term 2" for a position, and "term 2" for a term.
func (s Set) Spell(text string) string { return s.rewrite(text, false, spelt) }

func shortened(prefix, name string) string { return prefix + name }

func spelt(prefix, name string) string {
	if index, isPosition := strings.CutSuffix(prefix, "@"); isPosition {
		return "entry " + strings.TrimPrefix(index, "entry ") + " of term " + name
	}
	return "term " + name
}

// rewrite replaces each term in text. A text never loses a difference that it is about: "from term 2.n2 to
// 2.n3" keeps both leaders even if s has neither term, and so does a line of code's "2.n3 > 2".
func (s Set) rewrite(text string, inQuotesToo bool, write func(prefix, name string) string) string {
	if !strings.Contains(text, ".n") {
		return text
	}
	compile.Do(func() {
		anyTerm, termOrQuoted = regexp.MustCompile(exact), regexp.MustCompile(quoted+`|`+exact)
		comparison = regexp.MustCompile(`\b(\d+)(\.n\d+)? (?:[<>]=?|[=!]=) (\d+)(\.n\d+)?\b`)
	})
	pattern := termOrQuoted
	if inQuotesToo {
		pattern = anyTerm
	}

	seen := Of(s.Shared()...)
	for _, match := range pattern.FindAllString(text, -1) {
		if _, term, ok := split(match); ok {
			seen.Add(term)
		}
	}
	var compared []string
	for _, m := range comparison.FindAllStringSubmatch(text, -1) {
		if m[1] == m[3] && m[2] != m[4] {
			compared = append(compared, m[1]+m[2], m[3]+m[4])
		}
	}

	return pattern.ReplaceAllStringFunc(text, func(match string) string {
		prefix, term, ok := split(match)
		switch {
		case !ok:
			return match
		case slices.Contains(compared, term):
			return write(prefix, term)
		}
		return write(prefix, seen.Name(term))
	})
}

// split separates the term at the end of a match from what precedes it. ok is false for a match in quotes.
func split(match string) (prefix, term string, ok bool) {
	at := strings.LastIndexAny(match, " @") + 1
	return match[:at], match[at:], match[0] != '"'
}
