package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"

	"zeyrho/steps/01-map/saved"
)

// readLines reads in the background, so that ctrl-C need not wait for Enter.
func readLines(in io.Reader) <-chan string {
	lines := make(chan string)
	go func() {
		defer close(lines)
		r := bufio.NewReader(in)
		for {
			line, _ := r.ReadString('\n') // after an error, the next line is ""
			if line == "" {
				return
			}
			lines <- strings.Join(strings.Fields(strings.TrimPrefix(line, saved.Mark)), " ")
		}
	}()
	return lines
}

// ask returns the next line, or false at the end of the input.
func (s *session) ask(ctx context.Context, prompt string) (line string, ok bool) {
	if s.onTerminal {
		fmt.Fprint(s.out, prompt)
	}
	select {
	case line, ok = <-s.in:
	case <-ctx.Done():
	}

	const erasePreviousLine = "\x1b[A\x1b[K"
	switch {
	case s.onTerminal && !ok:
		fmt.Fprintln(s.out)
	case s.onTerminal && line == "":
		fmt.Fprint(s.out, erasePreviousLine)
	}
	return line, ok
}
