package shell

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
	"unicode/utf8"

	"github.com/fatih/color"
	"github.com/peterh/liner"
	"golang.org/x/term"
)

// Interactive reports whether standard input and standard output are both a terminal.
func Interactive() bool { return onTerminal(os.Stdin, os.Stdout) }

// onTerminal reports whether in and out are both the process's terminal. If only one of them is,
// the shell behaves as it does on a pipe.
func onTerminal(in, out any) bool {
	return in == os.Stdin && out == os.Stdout &&
		term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd()))
}

// fromFileToTerminal reports whether the input is redirected from a file and the output is a terminal.
func fromFileToTerminal(in, out any) bool {
	if in != os.Stdin || out != os.Stdout {
		return false
	}
	info, err := os.Stdin.Stat()
	return err == nil && info.Mode().IsRegular() && term.IsTerminal(int(os.Stdout.Fd()))
}

// runInteractive reads and runs commands on a terminal, until the user quits.
//
// ctrl-C abandons the line being typed or the running command, but never ends the shell.
// While a line is being typed, ctrl-C arrives as a character. While a command runs, it arrives
// as SIGINT. A SIGINT between two commands has no effect.
func (s *session) runInteractive(ctx context.Context, greeting string) {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	context.AfterFunc(ctx, stop)
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	defer signal.Stop(interrupts)

	s.interactive = true
	s.paint = func(c color.Attribute, text string) string { return color.New(c).Sprint(text) }
	fmt.Fprintln(s.out, greeting)
	fmt.Fprintln(s.out, `Type "help" for the commands, ctrl-D to quit.`)
	s.out.Flush()
	t := newTerminal(s.prompt, s.complete)
	defer t.close()
	if err := s.loop(ctx, t); err != errExit {
		fmt.Println() // end the prompt's line, because the cursor is still on it
	}
}

// prompt returns the prompt, which shows whether a transaction is open.
func (s *session) prompt() string {
	if t, ok := s.store.(Transactional); ok && t.Unfinished() != nil {
		return "txn> "
	}
	return "> "
}

// hintAfter is how long a request may take before the shell prints "still waiting".
const hintAfter = 2 * time.Second

// interruptible returns a context that ctrl-C cancels. If the request takes a long time, it
// prints a hint, once.
func interruptible(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	hint := time.AfterFunc(hintAfter, func() { fmt.Println("still waiting; press ctrl-C to cancel") })
	return ctx, func() {
		hint.Stop()
		stop()
	}
}

// complete returns the completions of a line when the user presses tab. Only command names are completed.
// A tab after the command name was probably pasted, so complete turns it into a space or, inside quotes, \t.
func (s *session) complete(line string) (lines []string) {
	switch _, err := words(line); {
	case errors.Is(err, errOpenQuote):
		return []string{line + `\t`}
	case strings.Contains(strings.TrimPrefix(line, "help "), " "):
		return []string{line + " "}
	}
	head, name := "", line
	if topic, ok := strings.CutPrefix(line, "help "); ok {
		head, name = "help ", topic
	}
	for _, v := range s.verbs {
		if strings.HasPrefix(v.Name, name) {
			lines = append(lines, head+v.Name+" ")
		}
	}
	return lines
}

// terminal reads the lines that a user types, with line editing.
//
// The command history is kept in one file, shared by the shells of all steps. Errors in reading or
// writing that file are ignored, since at worst some history is lost. If several shells are open,
// the last one to exit overwrites the history of the others.
type terminal struct {
	liner   *liner.State
	prompt  func() string
	history string // path of the command history file, or "" for none
}

// maxRemembered is the length of the longest line that goes into the command history, in bytes.
// It must stay below 4 KiB, because package liner cannot read back longer lines.
const maxRemembered = 1 << 10

func newTerminal(prompt func() string, complete liner.Completer) *terminal {
	t := &terminal{liner: liner.NewLiner(), prompt: prompt}
	t.liner.SetCtrlCAborts(true)
	t.liner.SetTabCompletionStyle(liner.TabPrints)
	t.liner.SetCompleter(complete)
	if dir, err := os.UserCacheDir(); err == nil {
		t.history = filepath.Join(dir, "zeyrho", "history")
	}
	if f, err := os.Open(t.history); err == nil {
		_, _ = t.liner.ReadHistory(f)
		_ = f.Close()
	}
	return t
}

func (t *terminal) next() (string, error) {
	line, err := t.liner.Prompt(t.prompt())
	for errors.Is(err, liner.ErrPromptAborted) {
		fmt.Println("(press ctrl-D to quit)")
		line, err = t.liner.Prompt(t.prompt())
	}
	if strings.ContainsRune(line, utf8.RuneError) {
		return "", errLost
	}
	if err == nil && strings.TrimSpace(line) != "" && len(line) <= maxRemembered {
		t.liner.AppendHistory(line)
	}
	return line, err
}

// close saves the command history and leaves the terminal as it was found.
func (t *terminal) close() {
	if os.MkdirAll(filepath.Dir(t.history), 0o700) == nil {
		if f, err := os.OpenFile(t.history, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600); err == nil {
			_, _ = t.liner.WriteHistory(f)
			_ = f.Close()
		}
	}
	_ = t.liner.Close()
}
