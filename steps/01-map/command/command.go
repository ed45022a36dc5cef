// Package command parses the flags of step 01 and runs its shell.
package command

import (
	"context"
	"flag"
	"fmt"
	"os"

	"zeyrho/steps/01-map/store"
	"zeyrho/steps/support/shell"
)

const usage = `usage: %[1]s

A key-value store that is a map, with a shell to type commands in. It lives as
long as the shell does.

  printf 'put greeting "hello, world"\nget greeting\n' | %[1]s
`

// Run runs the step with args and returns the exit status. name is the command that started the
// program, for the usage text.
func Run(name string, args []string) int {
	flags := flag.NewFlagSet("01-map", flag.ExitOnError)
	flags.Usage = func() { fmt.Fprintf(os.Stderr, usage, name) }
	_ = flags.Parse(args) // exits on an error
	if flags.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "01-map takes no arguments, but got %q\n%s", flags.Arg(0), fmt.Sprintf(usage, name))
		return 2
	}
	sh := shell.Shell{
		Store:    store.Open(),
		Greeting: "An in-memory map. Its data is lost when you quit.",
	}
	return sh.Run(context.Background())
}
