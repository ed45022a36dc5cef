package site

import (
	"path"
	"slices"
	"strings"
	"unicode/utf8"
)

// leftoverNames match the files that editors, file managers and Go's commands leave next to ours.
var leftoverNames = []string{".*", "#*#", "*~", "*.bak", "*.save", "*.orig", "*:Zone.Identifier", "*.test", "*.prof", "*.out"}

// isLeftover reports whether a file's name shows that it is no part of the course. Such a file may be a link
// that leads nowhere, or vanish while the site is being built.
func isLeftover(file string) bool {
	return slices.ContainsFunc(leftoverNames, func(pattern string) bool {
		matches, _ := path.Match(pattern, path.Base(file)) // the patterns are well-formed
		return matches
	})
}

// isText reports whether a page can show a file of the repository. The program that go build leaves may have any name.
func (s *Site) isText(file string) bool {
	if path.Ext(file) == ".go" { // most are, and need not be read
		return true
	}
	text, err := s.read(file)
	return err == nil && utf8.ValidString(text) && !strings.Contains(text, "\x00")
}
