package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/fatih/color"

	"zeyrho/harness/internal/stories/storyrun"
	"zeyrho/harness/internal/text/plain"
)

// ask returns the next line that is not a comment, or false at the end of the input.
func (s *session) ask(ctx context.Context, prompt string) (line string, ok bool) {
	const erasePreviousLine = "\x1b[A\x1b[K"
	for {
		line, err := s.in.Next(ctx, prompt)
		line = strings.Join(strings.Fields(line), " ")
		switch {
		case errors.Is(err, io.EOF):
			s.printForPerson("\n") // the cursor is still on the line of the prompt
			return "", false
		case err != nil:
			s.report(err)
		case line == "":
			s.printForPerson(erasePreviousLine)
			return "", true
		case line[0] != '#':
			return line, true
		}
	}
}

func (s *session) printForPerson(text string) {
	if s.in.Interactive() {
		fmt.Fprint(s.out, text)
	}
}

// report prints the error of a line, if it has one.
func (s *session) report(err error) {
	if err != nil {
		s.hasRefused = true
		fmt.Fprintf(s.out, "%s: %s\n", color.RedString("error"), plain.Printable(inWords(err).Error()))
	}
}

// inWords rewords the error of something that ctrl-C has ended.
func inWords(err error) error {
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted")
	}
	return err
}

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
