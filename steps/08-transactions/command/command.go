package command

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"time"

	"zeyrho/harness/lab"
	"zeyrho/harness/lab/host"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/shell"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/program"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/08-transactions/partition"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/08-transactions/wire"
)

const usage = `usage: %[1]s [flags]
       %[1]s dump -dir DIR

The store of step 07, in which several keys can change together: type "help begin".
Without -serve and -connect: three nodes on this machine, and a shell that can also kill,
pause, cut off and replace them. The data in -dir is still there next time.

With -group a, they hold only the keys before "m". Start -group b in another terminal to
hold the rest. Both shells talk to both groups; type "help move".

flags:
`

// Run runs the step with args and returns the exit status. The name is how the program was
// started; it takes the place of %[1]s in the usage.
func Run(name string, args []string) int {
	if len(args) > 0 && args[0] == "dump" {
		return runDump(name, args[1:])
	}

	g := new(groupFlags)
	step := host.Failover("08-transactions", fmt.Sprintf(usage, name), 7008, g.open)

	defineFlags := step.Flags
	step.Flags = func(fs *flag.FlagSet, f *host.Flags) {
		defineFlags(fs, f)
		g.define(fs, f)
	}
	parsed := step.Parsed
	step.Parsed = func(c *lab.Config) error { return errors.Join(parsed(c), g.place(c)) }
	step.DialWriter = g.dialWriter

	p := step.Program()
	p.Beside = append(p.Beside, "group", "groups") // set here, not in the step, because its nodes need them
	extendServer(&p, g)
	extendShell(&p, g)
	return p.Run(args)
}

// extendServer makes the server of p accept transactions, even across groups.
func extendServer(p *program.Program, g *groupFlags) {
	open := p.Open
	p.Open = func(log *slog.Logger) (program.Opened, error) {
		all, err := g.dial(replication.Leader, client.Config{Timeout: 2 * time.Second, TryTimeout: time.Second})
		if err != nil {
			return program.Opened{}, err
		}

		o, err := open(log)
		if err != nil {
			return o, err
		}
		o = partition.Serve(o, all, g.self)
		if g.all != nil && g.node != nil {
			g.book.Log = log
			g.book.Identify(g.host.Cluster, g.host.Advertise)
			o = g.book.Serve(o, g.node, g.self)
		}
		return o, nil
	}
}

// extendShell gives the shell of p the verbs for transactions and lets it talk to all groups.
func extendShell(p *program.Program, g *groupFlags) {
	desk := new(txn.Desk)
	p.Shell = func(*client.Client) kv.Store { return desk }

	dial := p.Client
	p.Client = func(address string, c client.Config) (*client.Client, []shell.Verb, error) {
		c.Wrap = wire.Wrap
		own, verbs, ownErr := dial(address, c)
		all, allErr := g.dial(replication.Level(g.level.String()), c)

		if allErr == nil && g.all != nil {
			g.book.Introduce(address) // the nodes in the map may all have been replaced
			*desk = txn.NewDesk(all, all)
			desk.Several = true
			verbs = append(verbs, all.Verbs()...)
		} else {
			*desk = txn.NewDesk(own, wire.Client{Client: own})
		}
		return own, append(verbs, desk.Verbs()...), errors.Join(ownErr, allErr)
	}
}
