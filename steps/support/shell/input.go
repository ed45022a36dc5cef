package shell

import (
	"bufio"
	"context"
	"errors"
	"io"
)

// Input reads lines as a Shell does, for a program that answers them itself.
type Input struct {
	src    source
	prompt string
	ended  bool
}

// NewInput reads from in. If that and out are a terminal, a person gets line editing, the shells'
// history, and on tab the lines that complete returns. The caller must call Close.
func NewInput(in io.Reader, out io.Writer, complete func(line string) []string) *Input {
	input := &Input{src: &pipe{r: bufio.NewReader(in)}}
	if onTerminal(in, out) {
		input.src = newTerminal(func() string { return input.prompt }, complete)
	}
	return input
}

// Interactive reports whether a person types the lines.
func (in *Input) Interactive() bool {
	_, is := in.src.(*terminal)
	return is
}

// Next returns the next line. Only a person sees the prompt. The error is io.EOF once the lines have
// run out or ctx is done. After any other error, the caller may ask again.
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

// Close saves the history and leaves the terminal as it was found.
func (in *Input) Close() {
	if t, ok := in.src.(*terminal); ok {
		t.close()
	}
}
