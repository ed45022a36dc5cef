package host

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"

	"zeyrho/steps/05-replication/origin"
	"zeyrho/steps/support/program"
)

const restoreUsage = `usage: %s restore [-token TOKEN] [-force] DIR...

Prepare the copies of a backup, so that nodes can start on them. Each DIR is the directory
of one node. The copies get a new history, and refuse all nodes that were not restored with them.
Do not restore one node of a healthy cluster: start it on an empty directory.

flags:
`

// restoreFlags are the flags of the command "restore".
type restoreFlags struct {
	token string // the value of -token, or ""; when a cluster is restored on several machines, each uses the same token
	force bool
}

func (f *restoreFlags) register(fs *flag.FlagSet) {
	fs.Func("token", "continue the restore that printed this `TOKEN`, on another machine. Never use a token for a second restore", func(text string) error {
		f.token = text
		if text == "" {
			return errors.New("it must not be empty")
		}
		return nil
	})
	fs.BoolVar(&f.force, "force", false, "also accept a directory that is not a copy, such as a snapshot of a file system, and a backup that is incomplete")
}

// restoreCommand returns the command "restore".
func (s Step) restoreCommand() program.Command {
	f := new(restoreFlags)
	return program.Command{
		Usage: fmt.Sprintf(restoreUsage, s.command),
		Flags: f.register,
		Run:   func(paths []string, out io.Writer) error { return s.restore(*f, paths, out) },
	}
}

// restore prepares the backup directories at paths so that nodes can start on them, and prints the operator's next steps.
func (s Step) restore(f restoreFlags, paths []string, out io.Writer) error {
	isFlag := func(path string) bool { return strings.HasPrefix(path, "-") }
	if len(paths) == 0 || slices.ContainsFunc(paths, isFlag) {
		return fmt.Errorf("give the flags first, and then the directory of each node (%w)", program.ErrUsage)
	}
	dirs, err := origin.OpenDirs(paths...)
	if err != nil {
		return err
	}
	token := cmp.Or(f.token, origin.NewToken())
	restored, err := origin.Restore(token, f.force, dirs...)
	if err != nil {
		return err
	}

	for _, r := range restored {
		fmt.Fprintln(out, "restored", r.Dir)
		if r.Warning != "" {
			fmt.Fprintln(out, "  warning:", r.Warning)
		}
	}
	if f.token == "" {
		flags := "-token " + token
		if f.force {
			flags += " -force"
		}
		fmt.Fprintf(out, "If the cluster has nodes on other machines, restore their copies with the same token:\n  %s restore %s DIR\n", s.command, flags)
	}
	fmt.Fprintln(out, "Then start all nodes, without -new. A node without a backup gets an empty directory.")
	if s.Elects {
		fmt.Fprintln(out, "If most nodes have no backup, they cannot elect a leader. Then use force-new-cluster on a node that has one: see docs/running.md.")
	} else {
		fmt.Fprintln(out, `Once all are running, type "promote longest". If a node has no backup, that refuses, and names the node to promote.`)
	}
	return nil
}
