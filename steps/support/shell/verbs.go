package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/fatih/color"

	"zeyrho/steps/01-map/kv"
)

// Verb is a shell command, such as get or put.
type Verb struct {
	Name  string // the command's name, as the user types it
	Usage string // its arguments, such as "KEY [if VERSION]"
	Help  string // a one-line summary, optionally followed by lines of detail
	// Run carries out the verb and writes the answer to out, in whole lines. If Run returns an error,
	// the shell prints it. If that error is a UsageError, the shell also prints the verb's usage.
	Run func(ctx context.Context, args []Word, out io.Writer) error
}

func (v Verb) usage() string { return strings.TrimSpace(v.Name + " " + v.Usage) }

// errExit is returned by a verb to end the shell.
var errExit = errors.New("exit")

// everyVerb returns the commands that the shells of all steps have.
func (s *session) everyVerb() []Verb {
	exit := func(context.Context, []Word, io.Writer) error { return errExit }
	return []Verb{
		{"get", "KEY", helpGet, s.get},
		{"put", "KEY VALUE [if VERSION | if absent]", helpPut, s.put},
		{"delete", "KEY [if VERSION]", helpDelete, s.delete},
		{"scan", "[PREFIX] [after KEY] [limit NUMBER]", helpScan, s.scan},
		{"help", "[COMMAND]", "list the commands, or explain one", s.help},
		{"exit", "", "quit, like ctrl-D", exit},
		{"quit", "", "same as exit", exit},
	}
}

const (
	helpGet = `show the value and version of a key
The version is the number of the put that set the value: its place in the log.`

	helpPut = `set a key to a value
With "if 7", only if the key is at version 7; with "if absent", only if it
does not exist. Otherwise nothing changes, and the answer says what is there.
Text with spaces goes in double quotes, written as in Go:
  put greeting "hello, \"world\"\n"`

	helpDelete = `remove a key
With "if 7", only if it is at version 7.`

	helpScan = `list keys in ascending order, with their values
  scan user/                     keys that begin with user/
  scan user/ limit 10            the first ten of them
  scan user/ after user/7        the ones after user/7: the next page
Quote a prefix that is a keyword: scan "limit"`
)

// verb finds a verb by its name.
func (s *session) verb(name string) (Verb, error) {
	var names []string
	for _, v := range s.verbs {
		if v.Name == name {
			return v, nil
		}
		names = append(names, v.Name)
	}
	if isForTerminal(name) {
		return Verb{}, fmt.Errorf("unknown command %.60q in the store's shell; quit with ctrl-D first, or use another terminal", name)
	}
	return Verb{}, fmt.Errorf("unknown command %.60q; the commands are %s", name, strings.Join(names, ", "))
}

// isForTerminal reports whether a line that begins with name was probably meant for bash or zsh, not for the store.
func isForTerminal(name string) bool {
	setsVariable := strings.Contains(name, "=")
	return name == "make" || name == "go" || name == "curl" || strings.HasSuffix(name, "zeyrho") || setsVariable
}

// explainQuoting chooses the error to print for a line that could not be split into words. Normally that is err.
// But if the line looks like a command for bash or zsh, which have different quoting rules, a quoting error would
// mislead. Such a line gets the error "unknown command" instead.
func (s *session) explainQuoting(line string, err error) error {
	name := strings.FieldsFunc(line, isBlank)[0]
	if _, unknown := s.verb(name); unknown != nil && isForTerminal(name) {
		return unknown
	}
	return err
}

func (s *session) get(ctx context.Context, args []Word, out io.Writer) error {
	key, err := parseGet(args)
	if err != nil {
		return err
	}
	it, err := s.store.Get(ctx, key)
	switch {
	case err != nil:
		return err
	case it.Exists():
		fmt.Fprintf(out, "%q, %s\n", it.Value, s.describeVersion(it.Version))
	default:
		fmt.Fprintln(out, "absent")
	}
	return nil
}

// describeVersion formats v for the answer to get or scan: "version 7", or "no version yet" for an uncommitted write.
func (s *session) describeVersion(v kv.Version) string {
	if s.isProvisional(v) {
		return "no version yet"
	}
	return fmt.Sprint("version ", v)
}

// isProvisional reports whether v belongs to a write that has not been committed.
func (s *session) isProvisional(v kv.Version) bool {
	b, ok := s.store.(Buffering)
	return ok && b.IsProvisional(v)
}

func (s *session) put(ctx context.Context, args []Word, out io.Writer) error {
	c, err := parsePut(args)
	if err != nil {
		return err
	}
	return s.do(ctx, c, out)
}

func (s *session) delete(ctx context.Context, args []Word, out io.Writer) error {
	c, err := parseDelete(args)
	if err != nil {
		return err
	}
	return s.do(ctx, c, out)
}

// do sends a command to the store and prints the outcome.
func (s *session) do(ctx context.Context, c kv.Command, out io.Writer) error {
	r, err := s.store.Do(ctx, c)
	if err != nil {
		return err
	}
	if r.Status == kv.Conflict {
		s.lineFailed(errors.New("its condition failed"))
	}

	conflict := s.paint(color.FgYellow, "conflict")
	switch {
	case r.Status == kv.Done && r.Version == 0: // a write inside a transaction gets its version only at commit
		fmt.Fprintln(out, "ok, queued until commit")
	case r.Status == kv.Done:
		fmt.Fprintf(out, "ok, version %d\n", r.Version)
	case r.Status == kv.NotFound:
		fmt.Fprintln(out, "absent")
	case r.Version == 0:
		fmt.Fprintf(out, "%s: %q is absent\n", conflict, c.Key)
	case s.isProvisional(r.Version):
		fmt.Fprintf(out, "%s: %q has no version yet, because this transaction has written it\n", conflict, c.Key)
	default:
		fmt.Fprintf(out, "%s: %q is at version %d\n", conflict, c.Key, r.Version)
	}
	return nil
}

func (s *session) scan(ctx context.Context, args []Word, out io.Writer) error {
	r, err := parseRange(args)
	if err != nil {
		return err
	}
	page, err := s.store.Scan(ctx, r)
	if err != nil {
		return err
	}
	for _, it := range page.Items {
		fmt.Fprintf(out, "%q = %q, %s\n", it.Key, it.Value, s.describeVersion(it.Version))
	}
	n := len(page.Items)
	noun := "keys"
	if n == 1 {
		noun = "key"
	}
	if page.More && n > 0 {
		fmt.Fprintf(out, "%d %s, more after %q\n", n, noun, page.Items[n-1].Key)
	} else {
		fmt.Fprintf(out, "%d %s\n", n, noun)
	}
	return nil
}

func (s *session) help(_ context.Context, args []Word, out io.Writer) error {
	if len(args) > 1 {
		return surplus(args[1])
	}
	if len(args) == 1 {
		v, err := s.verb(args[0].Text)
		if err == nil {
			fmt.Fprintf(out, "%s\n%s\n", v.usage(), v.Help)
		}
		return err
	}
	for _, v := range s.verbs {
		summary, _, _ := strings.Cut(v.Help, "\n")
		fmt.Fprintf(out, "%-40s  %s\n", v.usage(), summary)
	}
	fmt.Fprintln(out, `Text with spaces goes in double quotes: put greeting "hello, world"`)
	return nil
}
