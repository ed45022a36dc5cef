// Package lab runs a cluster on one machine for make run-N, and lets its user inject faults. Nobody needs to
// read it to understand a store.
//
// Each node is a separate process on 127.0.0.1 with its own directory, so you can kill it, pause it
// or rob it of its disk while the others carry on. A Cluster starts them all, and the shell's verbs
// do the rest: you are the operator of the cluster and the cause of its accidents. A real cluster
// has a supervisor on every machine and a network that breaks without your help.
//
// The package talks to nodes as anybody could, through flags, signals and HTTP. It knows none of
// their code.
package lab

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/steps/03-server/client"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/support/place"
	"zeyrho/steps/support/program"
	"zeyrho/steps/support/saved"
	"zeyrho/steps/support/shell"
)

// Level is the division of labour between the operator and the nodes.
type Level int

// The levels. Each includes the verbs of the previous level.
const (
	Promotes Level = iota // the operator says who leads
	Adds                  // the operator can also start more nodes, which are learners
	Elects                // the nodes find a leader by themselves, and it knows the voters
)

// Step describes a step to the lab.
type Step struct {
	// Config describes the step's clusters. Program, Args, Dir and Log follow from the flags.
	Config
	// Dial returns a client of the nodes at an address, URL[,URL...]. Nil means the program's own Client.
	Dial func(address string, c client.Config) (*client.Client, error)
	// DialWriter, if not nil, replaces Dial for the clients of "load".
	DialWriter func(address string, c client.Config) (Writer, error)
	// Parsed, if not nil, is called after the flags have been read and adjusts c to match them. At
	// that point, Dir is the name of the cluster's default directory.
	Parsed func(c *Config) error
	// Shared names the flags in the program's Beside that the nodes need too.
	Shared []string
}

// Shell sets up what p does without -serve. It opens a shell on a new cluster, on the cluster that
// is already running in its directory, or on the nodes named by -connect.
//
// The program's name must begin with the number of the step, and it must have the command "restore" and the
// flags -id, -dir, -new, -advertise, -peers and -with-parent. Any other flag that was set is passed
// on to the nodes as its Value.String, unless it is in p.Beside and not in s.Shared.
//
// A node is this program, started again with the same words before its flags: the nodes of
// "zeyrho run 7" are "zeyrho run 7 -serve" and so on.
func (s Step) Shell(p *program.Program) {
	if own := p.Client; s.Dial == nil {
		s.Dial = func(address string, c client.Config) (*client.Client, error) {
			kvClient, _, err := own(address, c)
			return kvClient, err
		}
	}
	if s.DialWriter == nil {
		s.DialWriter = func(address string, c client.Config) (Writer, error) { return s.Dial(address, c) }
	}

	var flags *flag.FlagSet
	o, register := &operator{level: s.Level}, p.Flags
	p.Flags = func(f *flag.FlagSet) {
		flags = f
		register(f)
	}
	p.ForOne = append(p.ForOne, "id", "new", "peers", "peer-listen", "advertise", "with-parent", "join", "force-new-cluster")
	p.Reword = func(text string) string { return o.terms().Shorten(text) }
	p.Alone = func(ctx context.Context, log *slog.Logger) (program.Started, error) {
		s.Log = log
		return s.start(ctx, flags, p, o)
	}
	p.Client = func(address string, c client.Config) (*client.Client, []shell.Verb, error) {
		if o.urls == nil {
			o.urls = func() []string { return saved.List(address) }
		}
		c.Advice = func() string { return lacking(o.look(context.Background())) }
		if o.nodes != nil && s.Level < Elects {
			c.Attempts = 12 // about 2 s; only this shell can name the next leader, so waiting is pointless
		}
		kvClient, err := s.Dial(address, c)
		l := load{prefix: s.Load, dial: func() (Writer, error) { return s.DialWriter(address, c) }}
		return kvClient, append(o.verbs(), verb("load [N | off | rising | hashed]", l.run)), err
	}
}

// start starts a cluster, or finds the cluster that is already running.
func (s *Step) start(ctx context.Context, flags *flag.FlagSet, p *program.Program, o *operator) (program.Started, error) {
	s.Dir = p.Name[:2]
	if s.Parsed != nil {
		if err := s.Parsed(&s.Config); err != nil {
			return program.Started{}, err
		}
	}
	s.Program, _ = os.Executable()
	s.verb = beforeFlags(os.Args[1:])
	note, anew := "", "another -dir"
	if dir := flags.Lookup("dir").Value.String(); dir != "" {
		s.Dir = dir
	} else {
		anew = s.afresh(p.Name)
		if warning := s.groupsWarning(ctx, p.Name); warning != "" {
			fmt.Fprintln(os.Stderr, warning) // not in the greeting, which a script never sees
		}
		s.Dir, note = place.Default(s.Dir, "")
	}
	flags.Visit(func(f *flag.Flag) {
		onlyForShell := slices.Contains(p.Beside, f.Name) && !slices.Contains(s.Shared, f.Name)
		if f.Name != "dir" && !onlyForShell {
			s.Args = append(s.Args, fmt.Sprintf("-%s=%v", f.Name, f.Value))
		}
	})
	c, err := Start(ctx, s.Config)
	if errors.Is(err, disk.ErrLocked) {
		return s.second(ctx, o, err)
	}
	if err != nil {
		return program.Started{}, err
	}
	if err := c.Settle(ctx); err != nil {
		s.Log.Warn("not all nodes have joined the cluster", "error", err)
	}
	o.nodes = c
	said := []string{"The nodes are running; their data is in " + s.Dir + "."}
	if !c.fresh {
		said = append(said, "They have kept their data from last time. To start empty: "+anew)
	}
	if n1 := c.nodes[0]; s.Port != 0 && n1.port != s.Port && !s.Known {
		said = append(said, fmt.Sprintf("%d or a port near it is in use; n1 is at %s.", s.Port, n1.url()), portHolder(ctx, s.Port, len(c.nodes)))
	}
	said = slices.DeleteFunc(append(said, c.dir.Warning(), note, o.news(ctx), curlAdvice(c.URLs())), func(line string) bool { return line == "" })
	return program.Started{Address: strings.Join(c.URLs(), ","), Greeting: strings.Join(said, "\n"), Close: c.Close}, nil
}

// beforeFlags returns the arguments that come before the first flag.
func beforeFlags(args []string) []string {
	if i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") }); i >= 0 {
		return args[:i]
	}
	return args
}

// command returns what to type for a verb, such as "run", on a step.
func (s *Step) command(verb, step string) string {
	runner := "make"
	if len(s.verb) > 0 { // part of a larger program, which comes without the Makefile
		runner = os.Args[0]
	}
	return runner + " " + verb + "-" + step[1:2]
}

// afresh explains how to empty the cluster's default directory, whose name is in s.Dir.
func (s *Step) afresh(step string) string {
	command := s.command("fresh", step)
	switch _, group, _ := strings.Cut(s.Dir, "-"); {
	case !s.Known:
		return command
	case slices.Contains(usualGroups, group):
		return command + " GROUP=" + group
	default:
		return "another -dir"
	}
}

// news returns a line that names the leader and points to "status".
func (o *operator) news(ctx context.Context) string {
	all := o.look(ctx)
	return cmp.Or(lacking(all), leads(all)+" leads") + `. "status" shows more.`
}

// curlAdvice returns a request to try on the nodes at urls. With -L, curl follows a node that sends it
// to the leader.
func curlAdvice(urls []string) string {
	if len(urls) == 0 {
		return ""
	}
	return fmt.Sprintf("From another terminal: curl -iL -X PUT -d hello %s/kv/greeting", urls[0])
}

// second joins the cluster that is already running. It returns locked if that cluster's nodes do
// not appear in time.
func (s *Step) second(ctx context.Context, o *operator, locked error) (program.Started, error) {
	wait, cancel := context.WithTimeoutCause(ctx, patience, locked)
	defer cancel()
	var r running
	err := until(wait, func() (bool, error) { // it may be about to start
		r = s.running()
		return len(r.URLs) > 0, nil
	})
	if i := slices.IndexFunc(s.Args, func(a string) bool { return !slices.Contains(r.Args, a) }); err == nil && i >= 0 {
		err = fmt.Errorf("process %d is running the cluster in %s without %s: stop it first, or choose another directory", r.PID, s.Dir, s.Args[i])
	}
	o.urls = func() []string { return s.running().URLs }
	greeting := fmt.Sprintf("This is a second shell on the nodes in %s. They stop with the first shell, process %d,\nand only that shell can kill or pause them. ", s.Dir, r.PID)
	greeting += o.news(ctx) + "\n" + curlAdvice(r.URLs)
	return program.Started{Address: strings.Join(r.URLs, ","), Greeting: greeting, Close: func() error { return nil }}, err
}

// running is the record that a running cluster leaves for its user's other shells. It is valid as
// long as the directory is locked.
type running struct {
	PID  int
	Args []string
	URLs []string // empty while the cluster is starting
}

func (c *Config) running() (r running) {
	text, _ := os.ReadFile(filepath.Join(c.Dir, "running"))
	_ = json.Unmarshal(text, &r) // the file may not be complete yet
	return r
}

// tell writes down where the nodes are.
func (c *Cluster) tell() error {
	text, err := json.Marshal(running{os.Getpid(), c.config.Args, c.URLs()})
	return errors.Join(err, os.WriteFile(filepath.Join(c.config.Dir, "running"), text, 0o600))
}
