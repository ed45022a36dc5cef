package tool

import (
	"strings"

	"zeyrho/harness/util/markdown"
)

// plain turns a hint's Markdown into text for a terminal. Code keeps its backticks. A bug of the zoo
// loses its name, because the zoo holds the answers to the hunts.
func plain(hint string) string {
	text := markdown.Replace(hint, func(p markdown.Part) string {
		switch {
		case p.Kind == markdown.Link && strings.Contains(p.Target, "zoo"):
			return "a known bug"
		case p.Kind == markdown.Link, p.Kind == markdown.Code, p.Kind == markdown.Emphasis && p.Before[0] == '*':
			return p.Text
		}
		return p.Source()
	})
	return strings.TrimRight(text, "\n")
}
