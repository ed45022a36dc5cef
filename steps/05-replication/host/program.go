package host

import (
	"flag"
	"log/slog"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/support/program"
	"zeyrho/steps/support/shell"
)

// Step describes one of the project's steps, from 05 on: its defaults, its flags and how to open its node.
type Step struct {
	Name    string                      // the name of the step's directory, such as 05-replication
	Usage   string                      // the usage text, in which %[1]s stands for the command that started the program
	Elects  bool                        // whether the nodes choose a leader by themselves, without an operator
	Port    int                         // default port for clients
	Segment int64                       // default size of a journal file, in bytes
	Kinds   []reflect.Type              // the types of the messages between nodes
	Levels  []replication.Level         // the read levels that this step supports besides those in replication.Levels
	Flags   func(*flag.FlagSet, *Flags) // adds the step's own flags
	Open    func(*Host) error           // opens the step's node with the arguments from Host.World, and stores the node in Host.Node

	command string // the command that starts the program, as messages show it
}

// Program returns the step's program, which either serves one node or opens a shell on a cluster. The parameter
// command is what the user types to start the program, such as "go run ./steps/05-replication". Usage texts and
// error messages quote it.
func (s Step) Program(command string) program.Program {
	s.command = command
	f := new(Flags)
	level := replication.Leader
	var listen *flag.Flag
	return program.Program{
		Name:     s.Name,
		Usage:    strings.ReplaceAll(s.Usage, "%[1]s", command),
		Listen:   "127.0.0.1:" + strconv.Itoa(s.Port),
		InFlight: 256,
		Beside:   []string{"read"},
		Commands: map[string]program.Command{"restore": s.restoreCommand()},
		Flags: func(fs *flag.FlagSet) {
			f.register(fs, s.Name, s.Segment)
			s.levelFlag(fs, &level)
			s.Flags(fs, f)
			listen = fs.Lookup("listen")
		},
		Open: func(log *slog.Logger) (program.Opened, error) {
			if err := f.complete(listen.Value.String()); err != nil {
				return program.Opened{}, err
			}
			return s.open(f, log)
		},
		Client: func(address string, c client.Config) (*client.Client, []shell.Verb, error) {
			routed, err := route.Dial(address, level, c)
			return routed, nil, err
		},
	}
}

// levelFlag adds the flag -read to fs.
func (s Step) levelFlag(fs *flag.FlagSet, level *replication.Level) {
	all := slices.Concat(replication.Levels, s.Levels)
	var names []string
	for _, l := range all {
		names = append(names, string(l))
	}
	fs.Var(Choice(level, all...), "read", "in the shell, read at `LEVEL`: "+strings.Join(names, ", "))
}
