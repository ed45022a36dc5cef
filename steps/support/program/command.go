package program

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
)

// Command is a subcommand, such as "restore". If the program's first argument is the command's name, the program
// runs the command instead of the server.
type Command struct {
	Usage string // the help text, before the flags
	Flags func(*flag.FlagSet)
	// Run carries out the subcommand, with the arguments that follow the flags.
	Run func(args []string, out io.Writer) error
}

// ErrUsage is wrapped by the error of a command whose arguments are wrong.
var ErrUsage = errors.New("see -h")

// run runs the command, and returns the exit status, as Program.Run does.
func (c Command) run(name string, args []string) int {
	f := flag.NewFlagSet(name, flag.ContinueOnError)
	c.Flags(f)
	err := parseFlags(f, c.Usage, args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		err = fmt.Errorf("%w (%w)", err, ErrUsage)
	default:
		err = c.Run(f.Args(), os.Stdout)
	}
	if err == nil {
		return 0
	}

	fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
	if errors.Is(err, ErrUsage) {
		return 2
	}
	return 1
}

// parseFlags parses args, and prints the help text if they contain -h. It returns any error without printing it.
func parseFlags(f *flag.FlagSet, usage string, args []string) error {
	f.SetOutput(io.Discard)
	err := f.Parse(args)
	if errors.Is(err, flag.ErrHelp) {
		fmt.Fprint(os.Stderr, usage)
		f.SetOutput(os.Stderr)
		f.PrintDefaults()
	}
	return err
}
