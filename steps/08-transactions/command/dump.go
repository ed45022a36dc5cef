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
)

// runDump carries out the command dump and returns its exit status.
func runDump(name string, args []string) int {
	f := flag.NewFlagSet("08-transactions dump", flag.ExitOnError)
	dir := f.String("dir", "", "the directory `DIR` of one node, which must not be running")
	_ = f.Parse(args) // exits on an error
	if *dir == "" || f.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "usage: %s dump -dir DIR\n", name)
		return 2
	}

	if err := dumpLog(os.Stdout, *dir); err != nil {
		fmt.Fprintf(os.Stderr, "08-transactions dump: %s: %v\n", *dir, err)
		return 1
	}
	return 0
}

// dumpLog prints the log of the node whose directory is dir.
func dumpLog(w io.Writer, dir string) error {
	if _, err := os.Stat(dir); err != nil { // OpenDir would create it
		return err
	}
	d, err := disk.OpenDir(dir)
	if err != nil {
		return err
	}
	return dump.Journal(w, d, describe)
}

// describe puts an entry of a node's log into words.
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
