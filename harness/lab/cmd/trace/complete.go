package main

import (
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/lab/story/storyrun"
)

// complete returns the completions of a line when somebody presses tab.
func (s *session) complete(line string) (lines []string) {
	at := strings.LastIndex(line, " ") + 1
	head, begun := line[:at], line[at:]

	var words []string
	switch {
	case s.names != nil:
		words = s.names
	case head == "why ":
		words = s.functionNames()
	case head == "", head == "help ":
		words = slices.AppendSeq(s.verbs(storyrun.Verbs), maps.Keys(ownVerbs))
	case strings.HasSuffix(head, ": "):
		words = s.verbs(storyrun.Requests)
	default:
		return []string{line + " "} // pasted text may contain tabs
	}
	for _, word := range slices.Compact(slices.Sorted(slices.Values(words))) {
		if strings.HasPrefix(word, begun) {
			lines = append(lines, head+word+" ")
		}
	}
	return lines
}
