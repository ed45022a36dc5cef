package tool

import (
	"regexp"
	"strings"
)

var (
	fence    = regexp.MustCompile("(?m)^ *```.*\n?")
	zooLink  = regexp.MustCompile(`\[[^\]]*\]\([^)]*zoo[^)]*\)`)
	anyLink  = regexp.MustCompile(`\[([^\]]*)\]\([^) ]*(?:\.md|\.go|\.txt|/)[^) ]*\)`)
	emphasis = regexp.MustCompile("(?s)(`[^`]*`)|\\B\\*\\*?((?:[^*`\\s]|`[^`]*`)(?:[^*`]|`[^`]*`)*)\\*\\*?\\B")
)

// plain turns a hint's Markdown into text for a terminal. Code keeps its backticks. A bug of the zoo
// loses its name, because the zoo holds the answers to the hunts.
func plain(markdown string) string {
	var text strings.Builder
	for i, part := range fence.Split(markdown, -1) {
		isCode := i%2 == 1
		if !isCode {
			part = zooLink.ReplaceAllString(part, "a known bug")
			part = anyLink.ReplaceAllString(part, "$1")
			part = emphasis.ReplaceAllString(part, "$1$2")
		}
		text.WriteString(part)
	}
	return strings.TrimRight(text.String(), "\n")
}
