package command

import (
	"flag"
	"fmt"
	"io"
	"os"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/support/dump"
	"zeyrho/steps/support/program"
)

// dumpCommand returns the subcommand "dump", which prints a node's log. The parameter name is the program's name.
func dumpCommand(name string) program.Command {
	var dir string
	return program.Command{
		Usage: fmt.Sprintf("usage: %s dump -dir DIR\n", name),
		Flags: func(f *flag.FlagSet) {
			f.StringVar(&dir, "dir", "", "the directory `DIR` of one node, which must not be running")
		},
		Run: func(args []string, out io.Writer) error {
			if dir == "" || len(args) > 0 {
				return fmt.Errorf("expected only -dir DIR (%w)", program.ErrUsage)
			}
			if err := dumpLog(out, dir); err != nil {
				return fmt.Errorf("%s: %w", dir, err)
			}
			return nil
		},
	}
}

// dumpLog prints the log of the node whose directory is dir.
func dumpLog(w io.Writer, dir string) error {
	if _, err := os.Stat(dir); err != nil { // check first, because OpenDir would create a missing directory
		return err
	}
	d, err := disk.OpenDir(dir)
	if err != nil {
		return err
	}
	return dump.Journal(w, d, describe)
}

// describe returns a log entry as one line of text.
func describe(index uint64, data []byte) string {
	e, err := node.ReadEntry(journal.Entry{Index: index, Data: data})
	if err != nil {
		return err.Error()
	}

	what := machine.Describe(index, e.Record)
	if len(e.Record) == 0 {
		what = "it begins"
	} else if _, members := catchup.ReadChange(e.Record); members {
		what = fmt.Sprintf("member %s", e.Record[1:]) // the rest of the record is JSON
	}
	return fmt.Sprintf("term %v: %s", e.Term, what)
}
