// Package command parses the flags of step 02, opens its store and runs its shell.
package command

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"

	"zeyrho/steps/02-concurrency/mapped"
	"zeyrho/steps/02-concurrency/store"
	"zeyrho/steps/support/place"
	"zeyrho/steps/support/shell"
)

const usage = `usage: %[1]s [-file PATH] [-size BYTES]

A key-value store in a file of shared memory, with a shell to type commands in.
Start it in two terminals: they share the same store.

  %[1]s
  %[1]s -file /tmp/mine.kv -size 1048576

`

// Run runs the step with args and returns the exit status. name is the command that started the
// program, for the usage text.
func Run(name string, args []string) int {
	flags := flag.NewFlagSet("02-concurrency", flag.ExitOnError)
	flags.Usage = func() {
		fmt.Fprintf(os.Stderr, usage, name)
		flags.PrintDefaults()
	}
	usual, note := place.Default("02", ".kv")
	file := flags.String("file", usual, "the `path` of the file, which is created if it does not exist")
	size := flags.Int64("size", mapped.DefaultSize, "the size of the file in `bytes`, if it has to be created")
	_ = flags.Parse(args) // exits on an error
	if flags.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "02-concurrency takes no arguments, but got %q\n%s", flags.Arg(0), fmt.Sprintf(usage, name))
		return 2
	}
	config := store.Config{File: *file, Size: *size}
	if *file != usual {
		return run(config, "")
	}
	mark, err := markInUse(usual)
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		return 1
	}
	defer mark.Close()
	return run(config, note)
}

func run(c store.Config, note string) int {
	s, err := store.Open(c)
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		return 1
	}
	defer s.Close()
	sh := shell.Shell{
		Store:    s,
		Greeting: strings.TrimSpace("All processes that open " + c.File + " share this store.\n" + note),
		Verbs: []shell.Verb{{
			Name: "status", Help: "show how full the file is",
			Run: func(_ context.Context, args []shell.Word, out io.Writer) error { return status(s, args, out) },
		}},
	}
	return sh.Run(context.Background())
}

func status(s *mapped.Store, args []shell.Word, out io.Writer) error {
	if len(args) > 0 {
		return shell.UsageError("this command takes no arguments")
	}
	used, size, err := s.Used()
	if err == nil {
		fmt.Fprintf(out, "%d of %d bytes used\n", used, size)
	}
	return err
}

// markInUse keeps "make fresh-2" from deleting the store at path until the returned Closer is closed.
//
// The lock on the store's file cannot prevent the deletion, since a process holds that lock only during
// a write. So every shell holds a shared lock on a second, empty file for as long as the shell runs.
func markInUse(path string) (io.Closer, error) {
	f, err := os.OpenFile(path+".lock", os.O_RDONLY|os.O_CREATE, 0o600)
	if err != nil {
		return nil, place.Explain(err, path)
	}
	for {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_SH)
		if err != syscall.EINTR {
			break
		}
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}
