package shell

import (
	"bufio"
	"context"
	"errors"
	"io"
)

// Input reads lines with a Shell's line editing and command history, for a program that has its own commands.
type Input struct {
	src    source
	prompt string
	ended  bool
}

// NewInput returns an Input for the given reader and writer. If both are a terminal, it offers line editing, the
// command history that all shells share, and tab completion by the function complete. The caller must call Close.
func NewInput(in io.Reader, out io.Writer, complete func(line string) []string) *Input {
	input := &Input{src: &pipe{r: bufio.NewReader(in)}}
	if onTerminal(in, out) {
		input.src = newTerminal(func() string { return input.prompt }, complete)
	}
	return input
}

// Interactive reports whether the lines come from a terminal.
func (in *Input) Interactive() bool {
	_, is := in.src.(*terminal)
	return is
}

// Next returns the next line. It prints the prompt only on a terminal. The error is io.EOF once the lines have
// run out or ctx is done. After any other error, the caller may call Next again.
func (in *Input) Next(ctx context.Context, prompt string) (string, error) {
	if in.ended {
		return "", io.EOF
	}
	in.prompt = prompt
	line, err := nextLine(ctx, in.src)
	in.ended = err != nil && !errors.Is(err, errLongLine) && !errors.Is(err, errLost)

	if ctx.Err() != nil {
		return "", io.EOF
	}
	if err := checkEncoding(line); err != nil {
		return "", err
	}
	return line, err
}

// Close saves the command history and leaves the terminal as it was found.
func (in *Input) Close() {
	if t, ok := in.src.(*terminal); ok {
		t.close()
	}
}
