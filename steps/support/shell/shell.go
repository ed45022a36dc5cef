// Package shell implements the interactive shell of all steps.
//
// The shell reads one request from each line, and prints the answer. A person at a terminal gets
// a prompt, line editing, a history and some colour. A program on a pipe gets only the answers.
// Each answer is written as soon as it is known, so the program can wait for one answer before it
// sends the next request. The requests and answers are the same in both cases. If the input is a
// file and the output is a terminal, the shell prints each input line above its answer.
//
// Every step uses this shell, with its own kv.Store and its own extra commands (verbs).
package shell

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/fatih/color"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/support/saved"
)

// MaxLine is the maximum length of a line from a pipe, in bytes: enough for the largest put
// even if each of its bytes is written as \xNN.
const MaxLine = 4*(kv.MaxKey+kv.MaxValue) + 1<<10

// Shell is the configuration of a shell for a store. Run starts it.
type Shell struct {
	Store    kv.Store
	In       io.Reader // nil means standard input
	Out      io.Writer // nil means standard output
	Greeting string    // printed at the start, but only on a terminal
	Verbs    []Verb    // extra shell commands, on top of the standard set

	Reword func(string) string // if not nil, rewrites the text of each error
}

// Transactional is a store with transactions that span several lines. A person can correct a line that
// failed, but a script just goes on, and would commit half a transaction. So the shell tells such a
// store about each line of a script that fails.
type Transactional interface {
	// LineFailed is called when a line from a pipe gets an error, or is a conditional write whose condition
	// fails. The arguments are the line's number (from 1), its text ("" if it could not be read) and the error.
	LineFailed(number int, text string, err error)
	// Unfinished returns an error if a transaction is open, and would be lost if the shell ended now.
	Unfinished() error
}

// Buffering is a store that buffers writes until a commit. Only then does a write get its real version.
type Buffering interface {
	// IsProvisional reports whether v is a placeholder for the version of a buffered write.
	IsProvisional(v kv.Version) bool
}

// Run reads and executes lines. It stops when the input ends, somebody types exit, ctx is
// done, the process gets SIGTERM (or SIGINT, on a pipe), or the output pipe is closed.
//
// It returns the exit status for the process. On a pipe, that is 1 if a line failed, an
// answer could not be written or a transaction was left open. Otherwise it is 0.
func (sh Shell) Run(ctx context.Context) int {
	if sh.In == nil {
		sh.In = os.Stdin
	}
	if sh.Out == nil {
		sh.Out = os.Stdout
	}
	s := &session{store: sh.Store, out: bufio.NewWriter(sh.Out), paint: plain, reword: sh.Reword}
	s.verbs = append(s.everyVerb(), sh.Verbs...)
	if onTerminal(sh.In, sh.Out) {
		s.runInteractive(ctx, sh.Greeting)
		s.reportUnfinished()
		return 0
	}
	s.echo = fromFileToTerminal(sh.In, sh.Out)
	// Ignore SIGPIPE, or a write to a closed pipe would kill the process before it could close its store.
	signal.Ignore(syscall.SIGPIPE)
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	context.AfterFunc(ctx, stop) // let a second signal kill the process, in case a command hangs
	return s.status(s.loop(ctx, &pipe{r: bufio.NewReader(sh.In)}))
}

// status returns the exit status of a non-interactive shell. err is the error that ended its input loop.
func (s *session) status(err error) int {
	if err != nil && err != errExit && !errors.Is(err, syscall.EPIPE) {
		fmt.Fprintln(os.Stderr, "error:", err)
		s.failed = true
	}
	s.reportUnfinished()
	if s.failed {
		return 1
	}
	return 0
}

// reportUnfinished prints an error if the input has ended inside a transaction. It uses standard
// error, because standard output is reserved for the answers to commands.
func (s *session) reportUnfinished() {
	t, ok := s.store.(Transactional)
	if !ok {
		return
	}
	if err := t.Unfinished(); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		s.failed = true
	}
}

// source supplies the shell's input lines, from a pipe or a terminal.
type source interface {
	// next returns the next line without its line ending, or io.EOF. The errors errLongLine
	// and errLost mean that just this line is bad, and reading may continue.
	next() (string, error)
}

var errLongLine = fmt.Errorf("the line is longer than the limit of %d bytes", MaxLine)

// errLost is the error for a line in which a decoder has replaced invalid bytes with U+FFFD.
// Accepting such a line could turn two different keys into one.
var errLost = errors.New(`a character of this line was lost because it was incomplete or in another encoding; if you mean U+FFFD itself, write "\ufffd"`)

// session is a running Shell.
type session struct {
	store       kv.Store
	verbs       []Verb
	out         *bufio.Writer
	paint       func(color.Attribute, string) string
	reword      func(string) string
	interactive bool   // both input and output are a terminal
	echo        bool   // print each line above its answer, because the input is a file and the output a terminal
	line        string // the input line that was read last
	lines       int    // number of lines read so far
	failed      bool   // whether any line so far has got an error, or had an unknown outcome
}

func plain(_ color.Attribute, text string) string { return text }

// loop runs each line from src as a command. It returns nil when the input ends or ctx is done. It returns
// errExit if the command was exit or quit. Any other error comes from reading src or writing s.out.
func (s *session) loop(ctx context.Context, src source) error {
	for {
		line, err := nextLine(ctx, src)
		s.line = line
		s.lines++
		switch {
		case errors.Is(err, errLongLine), errors.Is(err, errLost):
			s.report(err)
		case errors.Is(err, io.EOF) || ctx.Err() != nil:
			return nil
		case err != nil:
			return fmt.Errorf("reading a line: %w", err)
		default:
			if err := s.answer(ctx, line); err != nil {
				return err
			}
		}
		if err := s.out.Flush(); err != nil {
			return fmt.Errorf("writing an answer: %w", err)
		}
	}
}

// nextLine waits for a line, or until ctx is done. A read cannot be interrupted, so if ctx ends
// first, the reading goroutine is abandoned, and may stay blocked until the process exits.
func nextLine(ctx context.Context, src source) (string, error) {
	type read struct {
		line string
		err  error
	}
	reads := make(chan read, 1)
	go func() {
		line, err := src.next()
		reads <- read{line, err}
	}()
	select {
	case r := <-reads:
		return r.line, r.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// answer runs one input line as a command and prints its error, if any. It returns errExit if the shell must end, or else nil.
func (s *session) answer(ctx context.Context, line string) error {
	if s.echo {
		fmt.Fprintln(s.out, s.prompt()+line)
		s.out.Flush() // flush so that the user sees the line during a slow command; session.loop reports any write error
	}
	if text := strings.TrimLeftFunc(line, isBlank); text == "" || text[0] == '#' && !strings.Contains(text, "\r") {
		return nil
	}
	err := s.request(ctx, line)
	if err != nil && err != errExit {
		s.report(err)
		return nil
	}
	return err
}

// request parses and runs an input line that is neither blank nor a comment.
func (s *session) request(ctx context.Context, line string) error {
	if err := checkEncoding(line); err != nil {
		return fmt.Errorf("line %d: %w", s.lines, err)
	}
	found, err := words(line)
	if err != nil {
		return s.explainQuoting(line, err)
	}
	v, err := s.verb(found[0].Text)
	if err != nil {
		return err
	}
	if s.interactive {
		var stop context.CancelFunc
		ctx, stop = interruptible(ctx)
		defer stop()
	}
	err = v.Run(ctx, found[1:], s.out)
	if wrong, ok := errors.AsType[UsageError](err); ok {
		return fmt.Errorf("%w; usage: %s", wrong, v.usage())
	}
	return err
}

// report prints an error on one line. The line begins with "unknown" if the request may have happened
// anyway, and otherwise with "error".
func (s *session) report(err error) {
	s.failed = true
	s.lineFailed(err)

	label := s.paint(color.FgRed, "error")
	if errors.Is(err, kv.ErrUnknown) {
		label = s.paint(color.FgYellow, "unknown")
	}
	text := strings.Join(strings.FieldsFunc(err.Error(), isLineEnd), " ")
	if s.reword != nil {
		text = s.reword(text)
	}
	fmt.Fprintf(s.out, "%s: %s\n", label, text)
}

// lineFailed tells a Transactional store that the latest line has failed, unless the shell is interactive.
func (s *session) lineFailed(why error) {
	if t, ok := s.store.(Transactional); ok && !s.interactive {
		t.LineFailed(s.lines, s.line, why)
	}
}

func isLineEnd(r rune) bool { return r == '\n' || r == '\r' }

// pipe reads input lines from a pipe or a file, without line editing. A line ends with "\n" or "\r\n".
type pipe struct {
	r     *bufio.Reader
	begun bool // detectEncoding has been called
	wide  bool // the input is UTF-16
}

// detectEncoding puts a decoder in front of the input if the first byte could begin a byte order mark.
// Any other input bypasses the decoder, because the decoder blocks until it has read three bytes. With
// the decoder, a first line shorter than that would get no answer.
func (p *pipe) detectEncoding() {
	p.begun = true
	first, err := p.r.Peek(1)
	if err != nil || first[0] < saved.Mark[0] { // a byte order mark begins with 0xef (UTF-8), or 0xfe or 0xff (UTF-16)
		return
	}
	p.wide = first[0] >= 0xfe
	p.r = bufio.NewReader(saved.NewReader(p.r))
}

func (p *pipe) next() (string, error) {
	if !p.begun {
		p.detectEncoding()
	}
	var line []byte
	size := 0
	for {
		part, err := p.r.ReadSlice('\n')
		if size += len(part); size <= MaxLine {
			line = append(line, part...)
		}
		switch {
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case errors.Is(err, io.EOF) && size > 0: // a last line with no line ending
		case err != nil:
			return "", err
		}
		switch {
		case size > MaxLine:
			return "", errLongLine
		case p.wide && bytes.ContainsRune(line, utf8.RuneError):
			return "", errLost
		}
		return string(saved.Line(line)), nil
	}
}
