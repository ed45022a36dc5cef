// Package prompt reads a reader's moves, for make trace-N and make sandbox-N. A person gets the line editing and
// the history of the stores' shells, and a pipe gets a transcript. It imports no step but the first.
package prompt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/fatih/color"

	"zeyrho/harness/internal/stories/storyrun"
	"zeyrho/harness/internal/text/plain"
	"zeyrho/steps/01-map/shell"
)

// exitRefused is the status after a line from a pipe was refused, as in the store's shell.
const exitRefused = 1

// Game is what the lines are typed at. An error refuses a line, which must then have changed nothing.
type Game interface {
	Move(ctx context.Context, line string) error  // any line that Prompt.Do does not know
	Undo(ctx context.Context) error               // takes back the last move
	Help(ctx context.Context, topic string) error // topic is what follows "help", if anything
}

// Prompt is a source of lines, and the place where their errors go.
type Prompt struct {
	*shell.Input
	out        io.Writer
	hasRefused bool
}

// New reads from in. On tab, a person gets the lines that complete returns. The caller must call Close.
func New(in io.Reader, out io.Writer, complete func(line string) []string) *Prompt {
	return &Prompt{Input: shell.NewInput(in, out, complete), out: out}
}

// Status returns the exit status. A person sees an error and corrects it, so only a pipe can spoil it.
func (p *Prompt) Status() int {
	if p.hasRefused && !p.Interactive() {
		return exitRefused
	}
	return 0
}

// Play passes each line that is not empty to g, until the reader leaves. Lines from a pipe are echoed
// behind the prompt, so the output reads as it would on a terminal.
func (p *Prompt) Play(ctx context.Context, g Game) {
	for {
		line, ok := p.Ask(ctx, "> ")
		if !ok || Leaves(line) {
			return
		}
		if line == "" {
			continue
		}
		if !p.Interactive() {
			fmt.Fprintf(p.out, "> %s\n", plain.Printable(line))
		}
		p.Do(ctx, g, line)
	}
}

// Leaves reports whether a line ends the game.
func Leaves(line string) bool { return line == "quit" || line == "exit" }

// Do carries out a line, which ctrl-C interrupts, and reports its error.
func (p *Prompt) Do(ctx context.Context, g Game, line string) {
	ctx, stop := Interruptible(ctx)
	defer stop()

	switch verb, rest, _ := strings.Cut(line, " "); {
	case line == "undo":
		p.Report(g.Undo(ctx))
	case verb == "undo":
		p.Report(errors.New("type undo alone, once for each move"))
	case verb == "help", verb == "?":
		p.Report(g.Help(ctx, rest))
	case verb == "make", verb == "go", verb == "git":
		p.Report(fmt.Errorf("%s is a command for your terminal; leave with quit first", verb))
	default:
		p.Report(g.Move(ctx, line))
	}
}

// Ask returns the next line that is not a comment, or false at the end of the input. It tidies the line.
func (p *Prompt) Ask(ctx context.Context, prompt string) (line string, ok bool) {
	const erasePreviousLine = "\x1b[A\x1b[K"
	for {
		line, err := p.Next(ctx, prompt)
		line = tidy(line)
		switch {
		case errors.Is(err, io.EOF):
			p.printForPerson("\n") // the cursor is still on the line of the prompt
			return "", false
		case err != nil:
			p.Report(err)
		case line == "":
			p.printForPerson(erasePreviousLine)
			return "", true
		case line[0] != '#':
			return line, true
		}
	}
}

var (
	word        = regexp.MustCompile(storyrun.Quoted + `[^\s\pZ]*|[^\s\pZ]+`)
	namesClient = regexp.MustCompile(`^\S+ ?:|^\S+ hears `)
)

// tidy drops a prompt that was pasted from a page, extra spaces outside quotes, and the capitals of a verb.
func tidy(line string) string {
	words := word.FindAllString(strings.TrimLeft(line, ">» \t"), -1)
	if len(words) > 0 && !namesClient.MatchString(strings.Join(words, " ")) {
		words[0] = strings.ToLower(words[0])
	}
	return strings.Join(words, " ")
}

func (p *Prompt) printForPerson(text string) {
	if p.Interactive() {
		fmt.Fprint(p.out, text)
	}
}

// Report prints the error of a line, if it has one.
func (p *Prompt) Report(err error) {
	if err != nil {
		p.hasRefused = true
		fmt.Fprintf(p.out, "%s: %s\n", color.RedString("error"), plain.Printable(InWords(err).Error()))
	}
}
