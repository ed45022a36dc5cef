package command

import (
	"errors"
	"flag"
	"log/slog"
	"time"

	"zeyrho/steps/03-server/client"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/support/program"
)

// extendStep adds the flags of groups, and the status of transactions, to step 07.
func extendStep(step *host05.Step, g *groupFlags) {
	step07 := *step
	step.Flags = func(fs *flag.FlagSet, f *host05.Flags) {
		step07.Flags(fs, f)
		g.define(fs, f)
	}
	step.Open = func(h *host05.Host) error {
		if err := g.checkCopy(h); err != nil {
			return err
		}
		if err := step07.Open(h); err != nil {
			return err
		}
		if err := g.noteCopy(h); err != nil {
			return errors.Join(err, h.Node.Close())
		}
		g.book.IdentifyHistory(func() string { return restoredHistory(h.Origin) })
		h.AddStatus(mapStatus(h.Node))
		return nil
	}
}

// extendServer makes the server of p accept transactions (POST /txn), even across groups (POST /part).
func extendServer(p *program.Program, g *groupFlags) {
	open := p.Open
	p.Open = func(log *slog.Logger) (program.Opened, error) {
		g.serves = true
		all, err := g.dial(replication.Leader, client.Config{Timeout: 2 * time.Second, TryTimeout: time.Second})
		if err != nil {
			return program.Opened{}, err
		}

		o, err := open(log)
		if err != nil {
			return o, err
		}
		o = partition.Serve(o, all, g.self)
		o.URLs = append(o.URLs, g.urls()...)
		if g.all != nil && g.node != nil {
			g.markCopy(o)
			g.book.Log = log
			g.book.Identify(g.host.Cluster, g.host.Advertise)
			o = g.book.Serve(o, g.node, g.self)
		}
		return o, nil
	}
}
