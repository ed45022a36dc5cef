package main

import (
	"fmt"
	"regexp"
	"strings"
)

// cutMark begins a line that stands for lines of the source.
const cutMark = "// …"

// checkCuts checks that a listing is its source, apart from marked cuts and empty lines. Each mark
// must stand for at least one line.
func checkCuts(listing, source []string) error {
	var text strings.Builder
	for _, line := range source {
		if line != "" {
			text.WriteString(line + "\n")
		}
	}

	pattern := "^"
	for _, line := range listing {
		switch {
		case line == "":
		case strings.HasPrefix(strings.TrimSpace(line), cutMark):
			pattern += `(?:.*\n)+`
		default:
			pattern += regexp.QuoteMeta(line) + `\n`
		}
		if !regexp.MustCompile(pattern).MatchString(text.String()) {
			return fmt.Errorf("the source does not go on with %q. Change the listing by hand, and mark each cut with %q:\n%s", line, cutMark, &text)
		}
	}
	if !regexp.MustCompile(pattern + "$").MatchString(text.String()) {
		return fmt.Errorf("the listing ends before its source: mark that cut with %q", cutMark)
	}
	return nil
}
