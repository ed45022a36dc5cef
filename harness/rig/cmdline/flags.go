package cmdline

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
)

// Flags returns the flag set of a verb, with a usage text.
func Flags(name, text string) *flag.FlagSet {
	fs := flag.NewFlagSet(name, flag.ContinueOnError)
	fs.SetOutput(io.Discard) // Run reports errors, once
	fs.Usage = func() {
		hasFlags := false
		fs.VisitAll(func(*flag.Flag) { hasFlags = true })
		if !hasFlags {
			fmt.Fprintf(fs.Output(), "usage: %s %s\n\n%s\n", Harness(), name, Respell(text))
			return
		}
		fmt.Fprintf(fs.Output(), "usage: %s %s [flags]\n\n%s\n\n", Harness(), name, Respell(text))
		fs.PrintDefaults()
	}
	return fs
}

// Respell spells the harness's commands in text the way this program was started.
func Respell(text string) string {
	return strings.ReplaceAll(text, "go run ./harness ", Harness()+" ")
}

// Parse parses args and refuses any arguments that are left over.
func Parse(fs *flag.FlagSet, args []string) error {
	if err := ParseFlags(fs, args); err != nil {
		return err
	}
	if fs.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q; see -h", fs.Arg(0))
	}
	return nil
}

// ParseFlags parses the flags in args and leaves what follows them.
func ParseFlags(fs *flag.FlagSet, args []string) error {
	err := fs.Parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		fs.SetOutput(os.Stdout)
		fs.Usage()
		return err
	case err != nil:
		return fmt.Errorf("%w; see -h", err)
	}
	return nil
}

// ParseOperands parses the flags in args, wherever they stand, and returns the other arguments.
func ParseOperands(fs *flag.FlagSet, args []string) (operands []string, err error) {
	for {
		if err := ParseFlags(fs, args); err != nil || fs.NArg() == 0 {
			return operands, err
		}
		operands, args = append(operands, fs.Arg(0)), fs.Args()[1:]
	}
}

// Optional returns a flag and its value, or nothing if the value is empty.
func Optional(flag, value string) []string {
	if value == "" {
		return nil
	}
	return []string{flag, value}
}

// StageVar defines the flag -stage. It takes 08, as the pages number a stage;
// flag.IntVar would read that as octal.
func StageVar(fs *flag.FlagSet, stage *int, usage string) {
	fs.Func("stage", usage, func(text string) (err error) {
		if *stage, err = strconv.Atoi(text); err != nil {
			return errors.New("a stage is a number, such as 5 or 05")
		}
		return nil
	})
}
