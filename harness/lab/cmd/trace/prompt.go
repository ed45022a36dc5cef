package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/fatih/color"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/util/plain"
)

// This file reads the reader's lines. A person gets the line editing and the history of the stores' shells, and a
// pipe gets a transcript.

// exitRefused is the status after a line from a pipe was refused, as in the store's shell.
const exitRefused = 1

// status returns the exit status. A person sees an error and corrects it, so only a pipe can spoil it.
func (s *session) status() int {
	if s.hasRefused && !s.in.Interactive() {
		return exitRefused
	}
	return 0
}

// play carries out each line that is not empty, until the reader leaves. Lines from a pipe are echoed
// behind the prompt, so the output reads as it would on a terminal.
func (s *session) play(ctx context.Context) {
	for {
		line, ok := s.ask(ctx, "> ")
		if !ok || leaves(line) {
			return
		}
		if line == "" {
			continue
		}
		if !s.in.Interactive() {
			fmt.Fprintf(s.out, "> %s\n", plain.Printable(line))
		}
		s.do(ctx, line)
	}
}

// leaves reports whether a line ends the session.
func leaves(line string) bool { return line == "quit" || line == "exit" }

// do carries out a line, which ctrl-C interrupts, and reports its error.
func (s *session) do(ctx context.Context, line string) {
	ctx, stop := interruptible(ctx)
	defer stop()

	switch verb, rest, _ := strings.Cut(line, " "); {
	case line == "undo":
		s.report(s.undo())
	case verb == "undo":
		s.report(errors.New("undo takes no arguments; type it once for each move"))
	case verb == "help", verb == "?":
		s.report(s.explain(ctx, rest))
	case verb == "make", verb == "go", verb == "git":
		s.report(fmt.Errorf("%s is a command for your terminal; type quit first", verb))
	default:
		s.report(s.move(ctx, line))
	}
}

// ask returns the next line that is not a comment, or false at the end of the input. It tidies the line.
func (s *session) ask(ctx context.Context, prompt string) (line string, ok bool) {
	const erasePreviousLine = "\x1b[A\x1b[K"
	for {
		line, err := s.in.Next(ctx, prompt)
		line = tidy(line)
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

var namesClient = regexp.MustCompile(`^\S+ ?:|^\S+ hears `)

// tidy drops a prompt that was pasted from a page, extra spaces outside quotes, and the capitals of a verb.
func tidy(line string) string {
	words := storyrun.Words(strings.TrimLeft(line, ">» \t"))
	if len(words) > 0 && !namesClient.MatchString(strings.Join(words, " ")) {
		words[0] = strings.ToLower(words[0])
	}
	return strings.Join(words, " ")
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
